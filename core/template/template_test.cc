// What templates write, as Go's text/template and consul-template write it: every text here was
// compared with theirs.
#include "core/template/template.h"

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"

namespace konsul::templates {
namespace {

using ::testing::HasSubstr;

// What the template writes, or why it does not.
std::string Write(const std::string& text, Functions functions = {}, const Limits& limits = {}) {
  const auto parsed = Template::Parse(text, std::move(functions));
  if (!parsed.ok()) return absl::StrCat("bad: ", parsed.status().message());
  const auto written = parsed->Render(limits);
  return written.ok() ? *written : absl::StrCat("error: ", written.status().message());
}

struct Case {
  const char* text;
  const char* written;
};

void Check(std::initializer_list<Case> cases) {
  for (const Case& each : cases) EXPECT_EQ(Write(each.text), each.written) << each.text;
}

TEST(TemplateTest, Actions) {
  Check({{"", ""},
         {"a { b }} c", "a { b }} c"},
         {"{{ range 3 }}{{ . }}{{ end }}", "012"},
         {"{{ range 0 }}a{{ else }}none{{ end }}", "none"},
         {"{{ range loop 2 5 }}{{ . }}{{ end }}", "234"},
         {"{{ range $i, $x := split \",\" \"a,b\" }}{{ $i }}{{ $x }} {{ end }}", "0a 1b "},
         {"{{ range $k, $v := parseJSON `{\"b\":1,\"a\":2}` }}{{ $k }}={{ $v }} {{ end }}",
          "a=2 b=1 "},
         {"{{ range 5 }}{{ if eq . 3 }}{{ break }}{{ end }}{{ if eq . 1 }}{{ continue }}{{ end "
          "}}{{ . }}{{ end }}",
          "02"},
         {"{{ if 0 }}a{{ else if \"\" }}b{{ else if 1 }}c{{ else }}d{{ end }}", "c"},
         {"{{ with 0 }}a{{ else with 2 }}{{ . }}{{ end }}", "2"},
         {"{{ with $x := 5 }}{{ . }}{{ $x }}{{ end }}", "55"},
         {"{{ $x := 1 }}{{ if true }}{{ $x = 2 }}{{ $x := 3 }}{{ end }}{{ $x }}", "2"},
         {"{{ define \"x\" }}[{{ . }}{{ $ }}]{{ end }}{{ template \"x\" 5 }}{{ template \"x\" }}",
          "[55][<no value><no value>]"},
         {"{{ block \"q\" 3 }}({{ . }}){{ end }}{{ template \"q\" 4 }}", "(3)(4)"},
         {"{{ define \"x\" }}{{ . }}!{{ end }}{{ executeTemplate \"x\" \"a\" | toUpper }}", "A!"},
         {"{{ . }}{{ $ }}{{ .a }}{{ range .a }}{{ else }}none{{ end }}",
          "<no value><no value><no value>none"},
         {"{{ scratch.Set \"a\" 1 }}{{ scratch.SetX \"a\" 2 }}{{ scratch.Get \"a\" }}{{ "
          "scratch.Key \"b\" }}",
          "1false"},
         {"{{ scratch.MapSet \"m\" \"b\" 1 }}{{ scratch.MapSet \"m\" \"a\" 2 }}{{ range "
          "scratch.MapValues \"m\" }}{{ . }}{{ end }}",
          "21"}});
}

TEST(TemplateTest, SpaceAndComments) {
  Check({{"a {{- 1 -}} b", "a1b"},
         {"a\n{{- /* b */ -}}\n c", "ac"},
         {"a {{/* b */}} c", "a  c"},
         {"a {{-1}} b", "a -1 b"},
         {"{{ if true -}}\n  a\n{{- end }}\n", "a\n"},
         {"a\n\n{{- \"\" }}\n", "a\n"},
         {"{{ print\n 1 }}", "1"},
         {"{{if(true)}}a{{else}}b{{end}}", "a"}});
}

TEST(TemplateTest, Values) {
  Check(
      {{"{{ 1.0 }} {{ 1e6 }} {{ 2.50 }} {{ 123456789.0 }} {{ 1e-5 }} {{ 0.0001 }} {{ 1e20 }}",
        "1 1e+06 2.5 1.23456789e+08 1e-05 0.0001 1e+20"},
       {"{{ 'a' }} {{ 0x1F }} {{ 1_000 }} {{ 010 }} {{ -3 }} {{ '\\n' }}", "97 31 1000 8 -3 10"},
       {"{{ `a\\b` }}{{ \"\\u00e9\\t\" }}", "a\\b\u00e9\t"},
       {"{{ split \",\" \"a,b\" }}{{ parseJSON `{\"a\":[1,null,true]}` }}",
        "[a b]map[a:[1 <nil> true]]"},
       {"{{ (parseJSON `{\"a\":{\"b\":7}}`).a.b }}", "7"},
       {"{{ (parseJSON `{}`).a }}{{ (splitToMap \",\" \"=\" \"a=1\").b }}", "<no value>"},
       {"{{ print 1 2 \"a\" \"b\" 3 }}{{ println 1 \"a\" }}{{ print nil }}", "1 2ab31 a\n<nil>"}});
}

TEST(TemplateTest, GoFunctions) {
  Check({{"{{ and 1 0 2 }}{{ or 0 \"\" \"x\" }}{{ and true (not false) }}{{ or 1 (index \"\" 5) }}",
          "0xtrue1"},
         {"{{ eq 1 2 1 }}{{ ne 1 2 }}{{ lt 1 2 }}{{ ge \"b\" \"a\" }}{{ gt 1.5 2.5 }}{{ le 2 2 }}",
          "truetruetruetruefalsetrue"},
         {"{{ \"abc\" | len }}{{ slice \"abcdef\" 1 3 }}{{ index \"abc\" 1 }}{{ index (split \",\" "
          "\"a,b\") 1 }}",
          "3bc98b"},
         {"{{ printf \"%v %d %s %05d|%-5s|%5.2f %x %q %t\" nil \"a\" 3 42 \"ab\" 3.14159 \"hi\" "
          "\"x\" true }}",
          "<nil> %!d(string=a) %!s(int=3) 00042|ab   | 3.14 6869 \"x\" true"},
         {"{{ printf \"%d\" }}{{ printf \"a\" 1 }}", "%!d(MISSING)a%!(EXTRA int=1)"},
         {"{{ printf \"%6.2f|%-8d|%+d|%x|%o|%b|%e|%g|%c\" 2.5 7 7 255 8 5 1234.5 1e9 65 }}",
          "  2.50|7       |+7|ff|10|101|1.234500e+03|1e+09|A"},
         {"{{ true | printf \"%t-%v\" false }}", "false-true"},
         {"{{ html \"<a href='x'>\" }}{{ urlquery \"a b&c/\" }}",
          "&lt;a href=&#39;x&#39;&gt;a+b%26c%2F"}});
}

TEST(TemplateTest, ConsulTemplateFunctions) {
  Check(
      {{"{{ \"a-b c\" | toTitle }}{{ \"Ab\" | toLower }}{{ \"Ab\" | toUpper }}", "A-B CabAB"},
       {"{{ trim \"x-\" \"-xax\" }}{{ trimSpace \" a \" }}{{ \"a.b\" | trimSuffix \".b\" }}{{ "
        "trimPrefix \"a\" \"ab\" }}",
        "aaab"},
       {"{{ \"a b\" | split \" \" | join \",\" }}{{ \"aXa\" | replaceAll \"a\" \"b\" }}", "a,bbXb"},
       {"{{ \"foo.bar\" | regexReplaceAll \"(?P<x>foo)([.])(.*)\" \"$3$2${x}$9$$\" }}{{ \"ab\" | "
        "regexMatch \"^a\" }}",
        "bar.foo$true"},
       {"{{ \"a\\n\\nb\" | indent 2 }}", "  a\n\n  b"},
       {"{{ add 1 2 }} {{ 10 | subtract 3 }} {{ multiply 2 2.5 }} {{ 7 | divide 2 }} {{ 7 | modulo "
        "4 }} {{ minimum 1 2 }} {{ maximum 1 2 }}",
        "3 7 5 3 3 1 2"},
       {"{{ parseInt \"12\" | add 1 }}{{ parseBool \"t\" }}{{ parseFloat \"1.5\" }}{{ parseUint "
        "\"3\" }}{{ parseInt \"\" }}",
        "13true1.530"},
       {"{{ split \",\" \"a,b\" | toJSON }}{{ \"<&>\" | toJSON }}{{ \"<&>\" | toUnescapedJSON }}",
        "[\"a\",\"b\"]\"\\u003c\\u0026\\u003e\"\"<&>\""},
       {"{{ parseJSON `{\"b\":[1e21,1000000,1e-7],\"a\":{},\"c\":[]}` | toJSONPretty }}",
        "{\n  \"a\": {},\n  \"b\": [\n    1e+21,\n    1000000,\n    1e-7\n  ],\n  \"c\": []\n}"},
       {"{{ base64Encode \"a?>\" }}{{ base64URLEncode \"a?>\" }}{{ base64Decode \"YQ==\" }}",
        "YT8+YT8-a"},
       {"{{ sha256Hex \"a\" | slice 0 }}", "error: line 1, column 20: slice: a int has no parts"},
       {"{{ md5sum \"a\" }} {{ hmacSHA256Hex \"a\" \"b\" }}",
        "0cc175b9c0f1b6a831c399e269772661 "
        "cb448b440c42ac8ad084fc8a8795c98f5b7802359c305eabd57ecdb20e248896"},
       {"{{ contains \"a\" (split \",\" \"a,b\") }}{{ in \"abc\" \"b\" }}{{ containsAll (parseJSON "
        "`[\"a\",\"c\"]`) (split \",\" \"a,b\") }}",
        "truetruefalse"},
       {"{{ explodeMap (parseJSON `{\"a/b\":\"1\",\"c\":\"2\"}`) | toJSON }}",
        "{\"a\":{\"b\":\"1\"},\"c\":\"2\"}"},
       {"{{ mergeMap (parseJSON `{\"a\":{\"b\":1}}`) (parseJSON `{\"a\":{\"b\":2,\"c\":3}}`) | "
        "toJSON }}",
        "{\"a\":{\"b\":1,\"c\":3}}"}});
}

// What was read from `yaml`, as JSON.
std::string ReadYaml(const std::string& yaml) {
  return Write("{{ yaml | parseYAML | toUnescapedJSON }}",
               {{"yaml", {0, 0, [&](Arguments&) { return Value(yaml); }}}});
}

TEST(TemplateTest, ReadsYaml) {
  const Case kCases[] = {
      {"", "{}"},
      {"a: 1\nb: [x, 2.5, ~, yes, 'no']\n", R"({"a":1,"b":["x",2.5,null,true,"no"]})"},
      {"[0x10, 010, 0b11, 1_000, -7, 0.5, 0e5, 08, 1e3, .5, 1.2.3, 1a]",
       R"([16,8,3,1000,-7,0.5,0,8,1000,0.5,"1.2.3","1a"])"},
      {"[2001-02-03, 12:30, \"1\", !!str 2, 99999999999999999999]",
       R"(["2001-02-03","12:30","1","2",100000000000000000000])"},
      {"a: |\n  x\n  y\nb: >-\n  x\n  y\n", R"({"a":"x\ny\n","b":"x y"})"},
      {"a: &a {x: 1, y: 2}\nb: {<<: *a, y: 3}\n", R"({"a":{"x":1,"y":2},"b":{"x":1,"y":3}})"},
      {"a: 1\n---\nb: 2", R"({"a":1})"},
      {"a: [1",
       "error: line 1, column 11: parseYAML: this is not YAML: line 1, column 1: end of sequence "
       "flow not found"}};
  for (const Case& each : kCases) EXPECT_EQ(ReadYaml(each.text), each.written) << each.text;
}

TEST(TemplateTest, YamlThatGrowsIsBounded) {
  EXPECT_THAT(ReadYaml("&a [*a]"), HasSubstr("nested too deeply"));
  std::string laughs = "a0: &a0 [x]\n";
  for (int i = 1; i < 30; ++i) {
    absl::StrAppend(&laughs, "a", i, ": &a", i, " [*a", i - 1, ", *a", i - 1, "]\n");
  }
  EXPECT_THAT(ReadYaml(laughs), HasSubstr("too much"));
  // Texts and keys are copied.
  const std::string text(100'000, 'x');
  for (const std::string& large : {text, absl::StrCat("{? ", text, " : 1}")}) {
    std::string many = absl::StrCat("a: &a ", large, "\nb: [");
    for (int i = 0; i < 1000; ++i) many += "*a, ";
    EXPECT_THAT(ReadYaml(many + "]"), HasSubstr("too much"));
  }
}

TEST(TemplateTest, WritesYaml) {
  const Case kCases[] = {
      {R"({"b":[1,2.5,[3,[4]],{"c":1,"d":{}}],"a":{"x":null,"y":true},"e":[]})",
       "a:\n  x: null\n  \"y\": true\nb:\n- 1\n- 2.5\n- - 3\n  - - 4\n- c: 1\n  d: {}\ne: []"},
      {R"({"web10":1,"web2":2,"web":3,"we_b":4,"10":5})",
       "\"10\": 5\nwe_b: 4\nweb: 3\nweb2: 2\nweb10: 1"},
      {R"({"a10":1,"a2":2,"a1b":3,"a1":4})", "a1: 4\na1b: 3\na2: 2\na10: 1"},
      {R"(["a b","a: b","a:b","a #b","a#b","- a","-a","it's","'a'","@a"," a","a,b","[a"])",
       "- a b\n- 'a: b'\n- a:b\n- 'a #b'\n- a#b\n- '- a'\n- -a\n- it's\n- '''a'''\n- '@a'\n- ' a'\n"
       "- a,b\n- '[a'"},
      {R"(["","yes","1","1.5","~","2001-02-03","12:30","0x1","1.2.3","null"])",
       "- \"\"\n- \"yes\"\n- \"1\"\n- \"1.5\"\n- \"~\"\n- \"2001-02-03\"\n- \"12:30\"\n- \"0x1\"\n"
       "- 1.2.3\n- \"null\""},
      {R"({"a":"x\ny","b":["x\n y\n"," x\n","x\n\n"],"c":"x \ny","d":"x\ty","e":"\u001bé"})",
       "a: |-\n  x\n  y\nb:\n- |\n  x\n   y\n- |2\n   x\n- |+\n  x\n\nc: \"x \\ny\"\nd: \"x\\ty\"\n"
       "e: \"\\u001Bé\""},
      {R"("x\ny")", "|-\n  x\n  y"}};
  for (const Case& each : kCases) {
    const std::string value = absl::StrCat("{{ parseJSON `", each.text, "` | ");
    const std::string yaml = Write(value + "toYAML }}");
    EXPECT_EQ(yaml, each.written) << each.text;
    EXPECT_EQ(ReadYaml(yaml), Write(value + "toUnescapedJSON }}"));
  }
  EXPECT_EQ(Write("{{ base64Decode \"/w==\" | toYAML }}"), "!!binary /w==");
}

TEST(TemplateTest, WhatIsWrongIsSaidWithItsPlace) {
  Check({{"a\n{{ foo }}", "bad: line 2, column 4: there is no function `foo`"},
         {"{{ $x }}", "bad: line 1, column 4: there is no variable $x here"},
         {"{{ if true }}{{ $x := 1 }}{{ end }}{{ $x }}",
          "bad: line 1, column 39: there is no variable $x here"},
         {"{{ if true }}a", "bad: line 1, column 4: this `if` has no `end`"},
         {"{{ end }}", "bad: line 1, column 4: `end` without an `if`, `range` or `with`"},
         {"{{ if }}", "bad: line 1, column 7: a value is expected, not `}}`"},
         {"{{ (1 }}", "bad: line 1, column 7: `)` is expected, not `}}`"},
         {"{{ \"a }}", "bad: line 1, column 4: a text without its end, \""},
         {"{{ 1 | 2 }}", "bad: line 1, column 8: a function is expected behind `|`"},
         {"{{ 12x }}", "bad: line 1, column 4: `12x` is no number"},
         {"{{ /* a */ }}", "bad: line 1, column 4: nothing begins with `/`"},
         {"{{/* a }}", "bad: line 1, column 3: a comment without its end, */"},
         {"{{ 1", "bad: line 1, column 5: a value is expected, not the end of the file"},
         {"{{ break }}", "bad: line 1, column 4: `break` outside of a `range`"},
         {"{{ template x }}", "bad: line 1, column 13: a name in quotes is expected, not `x`"},
         {"{{ template \"x\" }}", "error: line 1, column 13: there is no template \"x\""},
         {"{{ 1 2 }}", "error: line 1, column 4: `1` is no function, and takes no arguments"},
         {"{{ len 3 }}", "error: line 1, column 4: len: a int has no length"},
         {"{{ not 1 2 }}", "error: line 1, column 4: not takes at most 1 arguments, not 2"},
         {"{{ eq 1 1.0 }}", "error: line 1, column 4: eq: a int cannot be compared with a float64"},
         {"{{ .a.b }}", "error: line 1, column 7: there is no .b in a nil"},
         {"{{ join \",\" \"a\" }}",
          "error: line 1, column 4: join: argument 2 has to be a list, not string"},
         {"{{ 1 | divide 0 }}", "error: line 1, column 8: divide: a division by zero"},
         {"{{ $x := printf \"%9999d\" 1 }}{{ replaceAll \" \" $x $x }}",
          "error: line 1, column 33: replaceAll: the result is too long"}});
}

TEST(TemplateTest, TrimsUnicodeWhiteSpace) {
  Check({{R"({{ trimSpace "\u00a0\t a\u00a0b\u2003\u3000\n" }})", "a\u00a0b"},
         {R"({{ trimSpace "\u0085\u2028" }}{{ trimSpace "" }})", ""},
         {R"({{ trimSpace "\u200bà" }}{{ trimSpace " \xa0" }})", "\u200bà\xa0"},
         {R"({{ "\u00a0a,b\u00a0" | split "," | join "|" }})", "a|b"},
         {R"({{ splitToMap "," "=" "\u00a0a=1\u00a0" }})", "map[a:1]"}});
}

TEST(TemplateTest, OtherDelimiters) {
  const auto parsed = Template::Parse("{{ a }} [[ 1 -]] b", {}, {"[[", "]]"});
  ASSERT_TRUE(parsed.ok()) << parsed.status();
  EXPECT_EQ(parsed->Render().value(), "{{ a }} 1b");
}

TEST(TemplateTest, RecordsAndMethodsOfTheHost) {
  const Value web =
      Value::Of("Service", {{"Name", Value("web")},
                            {"Tags", Value::Of(Value::List{Value("a"), Value("b")})},
                            {"Meta", Value::Of(Value::Map{{"v", Value("1")}}, true)}});
  const Functions functions = {{"web", {0, 0, [&](Arguments&) { return web; }}}};
  const auto write = [&](const char* text) { return Write(text, functions); };
  EXPECT_EQ(write("{{ with web }}{{ .Name }}{{ .Meta.v }}{{ .Meta.w }}{{ .Tags }}{{ end }}"),
            "web1[a b]");
  EXPECT_EQ(write("{{ web | toJSON }}"), R"({"Name":"web","Tags":["a","b"],"Meta":{"v":"1"}})");
  EXPECT_EQ(write("{{ web | toYAML }}"), "name: web\ntags:\n- a\n- b\nmeta:\n  v: \"1\"");
  EXPECT_EQ(write("{{ web.Port }}"), "error: line 1, column 8: there is no .Port in a Service");
}

TEST(TemplateTest, WritesToml) {
  const Case kCases[] = {
      {R"({"b":{"d":{"e":[1.5,"x"]},"c":true},"a":"1","n":null,"f.g":1e21,"z":[]})",
       "a = \"1\"\n\"f.g\" = 1000000000000000000000.0\nz = []\n\n[b]\n  c = true\n  [b.d]\n    e = "
       "[1.5, "
       "\"x\"]"},
      {R"({"server":[{"port":1,"at":{"x":"y"}},{"port":2}],"mixed":[{"a":1},2]})",
       "mixed = [{a = 1.0}, 2.0]\n\n[[server]]\n  port = 1.0\n  [server.at]\n    x = \"y\"\n\n"
       "[[server]]\n  port = 2.0"},
      {R"({"":"a\"b\\c\n\u0001é"})", "\"\" = \"a\\\"b\\\\c\\n\\u0001é\""},
      {"{}", ""},
      {"[1]", "error: line 1, column 22: toTOML: only a map can be written as TOML, not a list"},
      {R"({"a":[null]})",
       "error: line 1, column 31: toTOML: TOML has no word for nothing in a list"}};
  for (const Case& each : kCases) {
    EXPECT_EQ(Write(absl::StrCat("{{ parseJSON `", each.text, "` | toTOML }}")), each.written);
  }
}

TEST(TemplateTest, GroupsInstancesByMetadata) {
  const auto instance = [](const char* name, const char* shard) {
    return Value::Of("HealthService",
                     {{"ID", Value(name)},
                      {"ServiceMeta", Value::Of(Value::Map{{"shard", Value(shard)}}, true)}});
  };
  const Value web = Value::Of(
      Value::List{instance("a", "3"), instance("b", ""), instance("c", "3"), instance("d", "x.y")});
  const auto write = [&](const char* meta) {
    return Write(absl::StrCat("{{ range $k, $all := web | byMeta \"", meta,
                              "\" }}{{ $k }}:{{ range $all }}{{ .ID }}{{ end }} {{ end }}"),
                 {{"web", {0, 0, [&](Arguments&) { return web; }}}});
  };
  EXPECT_EQ(write("shard"), "3:ac _no_shard_:b x_y:d ");
  EXPECT_EQ(write("shard,zone"), "3__no_zone_:ac _no_shard___no_zone_:b x_y__no_zone_:d ");
  EXPECT_THAT(write("shard|int"), HasSubstr("\"x.y\" is no number"));
  EXPECT_EQ(write("zone|int"), "00000:abcd ");
}

TEST(TemplateTest, WhateverATemplateDoesIsBounded) {
  EXPECT_THAT(Write("{{ define \"x\" }}{{ template \"x\" }}{{ end }}{{ template \"x\" }}"),
              HasSubstr("200 deep"));
  EXPECT_THAT(Write("{{ range 9999999999 }}{{ end }}", {}, {.steps = 1000}),
              HasSubstr("1000 steps"));
  EXPECT_THAT(Write("{{ $x := \"ab\" }}{{ range 99 }}{{ $x = print $x $x }}{{ end }}", {},
                    {.bytes = 1 << 20}),
              HasSubstr("bytes"));
  EXPECT_THAT(Write("{{ scratch.Set \"a\" 1 }}{{ range 999 }}{{ scratch.MapSet \"m\" \"k\" "
                    "(scratch.Get \"a\") }}"
                    "{{ scratch.Set \"a\" (scratch.Get \"m\") }}{{ end }}"),
              HasSubstr("maps in each other"));
  std::string deep(5000, '(');
  EXPECT_THAT(Write("{{ " + deep), HasSubstr("in each other"));
  std::string blocks;
  for (int i = 0; i < 5000; ++i) blocks += "{{ if 1 }}a{{ else if 1 }}";
  EXPECT_THAT(Write(blocks), HasSubstr("in each other"));
}

}  // namespace
}  // namespace konsul::templates
