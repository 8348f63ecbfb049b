package owned

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"k8s.io/utils/lru"

	konsul "konsul.io/sdk/go"
)

// AllNamespaces names the intentions whose destination is every service of every namespace.
const AllNamespaces = "*/*"

const warningHeader = "Konsul-Warning"

// Only a server can normalize an entry. So a declared and a stored entry count as equal once writing
// the first has left the second unchanged. This holds the hashes of such pairs.
var unchanged = lru.New(1 << 16)

// Entry declares a config entry. The body is plain data, and includes the kind and name.
func Entry(kind, name string, body any) Set {
	return entry(kind, name, body, func([]byte) bool { return false })
}

// Declared is one of several config entries. Its body lacks the kind and name.
type Declared struct {
	Kind, Name string
	Body       map[string]any
	// Refused receives the error if Konsul does not store the entry. The others are still written.
	Refused func(error)
	// Whether a stored version must not outlast a refusal of this one.
	Supersedes bool
}

// Entries declares config entries, which are created in this order. It has no probe for a Watcher.
func Entries(list []Declared) Set {
	set, declared := Set{Global: true, kind: "config", noun: "config entry"}, map[string]Declared{}
	for _, each := range list {
		record := each.Kind + "/" + Lower(each.Name)
		if _, isDuplicate := declared[record]; !isDuplicate {
			each.Body["Kind"], each.Body["Name"] = each.Kind, each.Name
			declared[record], set.order = each, append(set.order, record)
		}
	}
	set.names = slices.Sorted(slices.Values(set.order))
	set.inspect = inspectEach(func(b *batch, record string) (object, error) {
		kind, _, _ := strings.Cut(record, "/")
		found, err := inspectEntry(kind, declared[record].Body, func([]byte) bool { return false })(b, record)
		write := found.write
		found.write = func(claim op) error {
			err := write(claim)
			if _, isResponse := errors.AsType[serverError](err); !isResponse && Reason(err) == "" {
				return err
			}
			declared[record].Refused(err)
			if declared[record].Supersedes && found.exists {
				return found.remove(claim)
			}
			return nil
		}
		return found, err
	})
	return set
}

// If matches recognizes the stored entry, no write is needed to compare it.
func entry(kind, name string, body any, matches func(stored []byte) bool) Set {
	return Set{Global: true, kind: "config", noun: "config entry", names: []string{kind + "/" + Lower(name)},
		// The filter matches nothing: only the index is needed.
		probe:   probe{path: "/v1/config/" + kind, query: "filter=Kind+%3D%3D+none"},
		inspect: inspectEach(inspectEntry(kind, body, matches))}
}

func inspectEntry(kind string, body any, matches func(stored []byte) bool) func(*batch, string) (object, error) {
	want, _ := json.Marshal(body)
	return func(b *batch, record string) (object, error) {
		name, found := strings.CutPrefix(record, kind+"/")
		if !found {
			return object{protected: Fail(Invalid, "%q is not a %s entry", record, kind)}, nil
		}
		home := b
		if name == AllNamespaces {
			name, home = "*", b.in("*")
		}
		read := konsul.Request{Method: "GET", Path: "/v1/config/" + kind + "/" + konsul.Escape(name), Accept: []int{http.StatusNotFound}}
		var have struct{ ModifyIndex uint64 }
		before, err := home.call(read, nil, &have)
		if err != nil {
			return object{}, err
		}
		b.warnings = before.Header.Values(warningHeader)
		pair := sha256.Sum256(slices.Concat(want, before.Body))
		_, equal := unchanged.Get(pair)
		cas := url.Values{"cas": {strconv.FormatUint(have.ModifyIndex, 10)}}
		o := object{exists: have.ModifyIndex != 0, equal: equal || matches(before.Body)}
		o.write = func(claim op) error {
			if err := b.commit(claim); err != nil {
				return err
			}
			if err := home.write(konsul.Request{Method: "PUT", Path: "/v1/config", Query: cas}, body); err != nil {
				return err
			}
			after, err := home.call(read, nil, nil)
			if err != nil {
				return err
			}
			if bytes.Equal(before.Body, after.Body) {
				unchanged.Add(pair, nil)
			}
			b.warnings = after.Header.Values(warningHeader)
			return nil
		}
		o.remove = func(release op) error {
			if o.exists {
				if err := home.write(konsul.Request{Method: "DELETE", Path: read.Path, Query: cas}, nil); err != nil {
					return err
				}
			}
			return b.add(release)
		}
		return o, nil
	}
}
