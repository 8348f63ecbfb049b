package owned

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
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
	return entry(intentionsKind, destination, want, func(stored []byte) bool {
		// Any field that a spec cannot express may be drift.
		strict := json.NewDecoder(bytes.NewReader(stored))
		strict.DisallowUnknownFields()
		var have intentionsEntry
		return strict.Decode(&have) == nil && bytes.Equal(canonical(have), canonical(want))
	})
}
