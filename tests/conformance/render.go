// Renders a file with Go's text/template, as the reference for test_go_templates.py.
package main

import (
	"log"
	"os"
	"regexp"
	"strings"
	"text/template"
)

func main() {
	text, err := os.ReadFile(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	parsed := template.Must(template.New("").Funcs(template.FuncMap{
		"split":   func(separator, s string) []string { return strings.Split(s, separator) },
		"toLower": strings.ToLower,
		"toUpper": strings.ToUpper,
		"regexReplaceAll": func(pattern, replacement, s string) string {
			return regexp.MustCompile(pattern).ReplaceAllString(s, replacement)
		},
	}).Parse(string(text)))
	if err := parsed.Execute(os.Stdout, nil); err != nil {
		log.Fatal(err)
	}
}
