package owned

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"

	konsul "konsul.io/sdk/go"
)

const (
	recordPrefix = "konsul/owners/"
	maxSearch    = 256 // bytes of text that /v1/search/kv accepts
)

type recordValue struct {
	Owner, Name string
	Retain      bool `json:",omitempty"`
}

// record is an ownership record. Its index is 0 if it is missing.
type record struct {
	recordValue
	key   string
	index uint64
}

func recordKey(kind, name string) string {
	return fmt.Sprintf("%s%s/%x", recordPrefix, kind, sha256.Sum256([]byte(name)))
}

func parseRecord(entry konsul.KVEntry) record {
	r := record{key: entry.Key, index: entry.ModifyIndex}
	if r.index != 0 && (json.Unmarshal(entry.Value, &r.recordValue) != nil || r.Owner == "") {
		r.recordValue = recordValue{Owner: "an unknown owner"}
	}
	return r
}

// claim returns the operation that stores want, or only checks the record if it is unchanged.
func (r record) claim(want recordValue) (claim op, changed bool) {
	if r.recordValue == want {
		return kvOp("check-index", r.key, r.index, nil), false
	}
	value, _ := json.Marshal(want) // Strings and booleans always encode.
	return kvOp("cas", r.key, r.index, value), true
}

// readRecords returns, by name, the records of all declared objects and of all that owner has.
func readRecords(b *batch, owner string, set Set) (map[string]record, error) {
	names := map[string]string{} // by key; empty unless declared
	// The server searches, so that the response does not grow with the records of other owners.
	text := `"` + owner + `"`
	query := url.Values{"q": {text[:min(len(text), maxSearch)]}, "in": {"values"}, "case": {""},
		"limit": {"1000"}, "prefix": {recordPrefix + set.kind + "/"}}
	for {
		var page struct {
			Items []struct{ Key string }
			Next  string
		}
		if _, err := b.call(konsul.Request{Method: "GET", Path: "/v1/search/kv", Query: query}, nil, &page); err != nil {
			return nil, err
		}
		for _, item := range page.Items {
			names[item.Key] = ""
		}
		if page.Next == "" {
			break
		}
		query.Set("cursor", page.Next)
	}
	for _, name := range set.names {
		names[recordKey(set.kind, name)] = name
	}
	entries, err := b.getKeys(slices.Collect(maps.Keys(names)))
	if err != nil {
		return nil, err
	}
	records := map[string]record{}
	for _, entry := range entries {
		r := parseRecord(entry)
		if name := names[r.key]; name != "" {
			records[name] = r
		} else if r.Owner == owner && r.Name != "" && r.key == recordKey(set.kind, r.Name) {
			records[r.Name] = r
		}
	}
	return records, nil
}

// Primary returns the datacenter from which the client's datacenter replicates global objects, or
// "" if there is none. Their records are kept only there, so that each has one owner.
func Primary(ctx context.Context, client *konsul.Client) (string, error) {
	var status struct {
		Streams []struct{ Stream, Source string }
	}
	b := &batch{ctx: ctx, client: client.WithNamespace("default")}
	_, err := b.call(konsul.Request{Method: "GET", Path: "/v1/operator/replication"}, nil, &status)
	for _, stream := range status.Streams {
		if stream.Stream == "acl" {
			return stream.Source, err
		}
	}
	return "", err
}

// InstanceOwners returns the owners of all service instances in the client's namespace.
func InstanceOwners(ctx context.Context, client *konsul.Client) (map[string]bool, error) {
	entries, err := client.KV.List(ctx, recordPrefix+instanceKind+"/")
	owners := map[string]bool{}
	for _, entry := range entries {
		owners[parseRecord(entry).Owner] = true
	}
	return owners, err
}
