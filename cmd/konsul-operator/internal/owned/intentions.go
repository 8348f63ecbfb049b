package owned

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	konsul "konsul.io/sdk/go"
)

const intentionsKind = "service-intentions"

// Konsul and encoding/json both ignore the case of field names, so the spec's types serve as is.
type intentionsEntry struct {
	Kind, Name               string
	Sources                  []intentionSource
	CreateIndex, ModifyIndex uint64 `json:",omitempty"`
}

type intentionSource struct {
	v1alpha1.IntentionSource
	Precedence int    `json:",omitempty"`
	Type       string `json:",omitempty"`
}

// canonical encodes an entry without the differences that Konsul introduces when it stores one.
func canonical(entry intentionsEntry) []byte {
	result := intentionsEntry{Kind: entry.Kind, Name: entry.Name}
	for _, source := range entry.Sources {
		copied := source.IntentionSource.DeepCopy()
		for _, permission := range copied.Permissions {
			for i, method := range permission.HTTP.Methods {
				permission.HTTP.Methods[i] = strings.ToUpper(method)
			}
		}
		result.Sources = append(result.Sources, intentionSource{IntentionSource: *copied})
	}
	slices.SortFunc(result.Sources, func(a, b intentionSource) int { return strings.Compare(a.Name, b.Name) })
	encoded, _ := json.Marshal(result) // Plain data always encodes.
	return encoded
}

// Intentions declares the config entry with all intentions of a destination.
func Intentions(destination string, sources []v1alpha1.IntentionSource) Set {
	want := intentionsEntry{Kind: intentionsKind, Name: destination}
	for _, source := range sources {
		want.Sources = append(want.Sources, intentionSource{IntentionSource: source})
	}
	set := Set{Global: true, kind: "config", noun: "config entry", names: []string{intentionsKind + "/" + Lower(destination)},
		// The filter matches nothing: only the index is needed.
		probe: probe{path: "/v1/config/" + intentionsKind, query: "filter=Kind+%3D%3D+none"}}
	set.inspect = inspectEach(func(b *batch, name string) (object, error) {
		kind, service, _ := strings.Cut(name, "/")
		if kind != intentionsKind {
			return object{protected: Fail(Invalid, "%q is not a %s entry", name, intentionsKind)}, nil
		}
		path := "/v1/config/" + intentionsKind + "/" + konsul.Escape(service)
		var have intentionsEntry
		response, err := b.call(konsul.Request{Method: "GET", Path: path, Accept: []int{http.StatusNotFound}}, nil, &have)
		if err != nil {
			return object{}, err
		}
		// Any field that a spec cannot express is drift.
		strict := json.NewDecoder(bytes.NewReader(response.Body))
		strict.DisallowUnknownFields()
		cas := url.Values{"cas": {strconv.FormatUint(have.ModifyIndex, 10)}}
		return object{
			exists: have.ModifyIndex != 0,
			equal:  strict.Decode(&intentionsEntry{}) == nil && bytes.Equal(canonical(have), canonical(want)),
			write: func(claim op) error {
				if err := b.commit(claim); err != nil {
					return err
				}
				return b.write(konsul.Request{Method: "PUT", Path: "/v1/config", Query: cas}, want)
			},
			remove: func(release op) error {
				if have.ModifyIndex != 0 {
					if err := b.write(konsul.Request{Method: "DELETE", Path: path, Query: cas}, nil); err != nil {
						return err
					}
				}
				return b.add(release)
			},
		}, nil
	})
	return set
}
