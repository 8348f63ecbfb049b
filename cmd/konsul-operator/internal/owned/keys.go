package owned

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	konsul "konsul.io/sdk/go"
)

const (
	maxKey           = 511
	maxNamespacedKey = 502
	maxValue         = 512 << 10
	// A larger value, in base64, may not fit in a transaction.
	maxTxnValue = 360 << 10
)

// Keys declares values by key in a Konsul namespace.
func Keys(namespace string, values map[string][]byte) (Set, error) {
	set := Set{kind: "key", noun: "key", names: slices.Sorted(maps.Keys(values)),
		probe: probe{path: "/v1/browse/kv", query: "limit=1"}}
	set.inspect = func(b *batch, names []string) (map[string]object, error) {
		entries, err := b.getKeys(names)
		objects := map[string]object{}
		for i, have := range entries {
			objects[names[i]] = inspectKey(b, have, values[names[i]])
		}
		return objects, err
	}
	limit := maxKey
	if namespace != "default" {
		limit = maxNamespacedKey
	}
	for _, key := range set.names {
		switch size := len(values[key]); {
		case key == "" || key == "." || key == "..":
			return set, Fail(Invalid, "%q is not a valid key", key)
		case len(key) > limit:
			return set, Fail(Invalid, "key %.40q... has %d bytes; the limit is %d", key, len(key), limit)
		case size > maxValue:
			return set, Fail(Invalid, "the value of key %q has %d bytes; the limit is %d", key, size, maxValue)
		case reservedKey(key) != nil:
			return set, reservedKey(key)
		}
	}
	return set, nil
}

func reservedKey(key string) error {
	if strings.HasPrefix(key, recordPrefix) {
		return Fail(Invalid, "key %q: keys below %s are reserved for ownership records", key, recordPrefix)
	}
	return nil
}

func inspectKey(b *batch, have konsul.KVEntry, value []byte) object {
	key, index := have.Key, have.ModifyIndex
	return object{
		exists:    index != 0,
		equal:     index != 0 && have.Flags == 0 && bytes.Equal(have.Value, value),
		protected: reservedKey(key),
		write: func(claim op) error {
			if len(value) <= maxTxnValue {
				return b.add(claim, kvOp("cas", key, index, value))
			}
			if err := b.commit(claim); err != nil {
				return err
			}
			stored, err := b.client.KV.CAS(b.ctx, konsul.KVEntry{Key: key, Value: value, ModifyIndex: index})
			if err == nil && !stored {
				return ErrStale
			}
			return classify(err)
		},
		remove: func(release op) error {
			if index == 0 {
				return b.add(release)
			}
			return b.add(kvOp("delete-cas", key, index, nil), release)
		},
	}
}
