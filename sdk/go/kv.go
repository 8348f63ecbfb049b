package konsul

import (
	"context"
	"encoding/json"
	"net/http"
	"path"
	"strconv"
	"strings"

	"konsul.io/sdk/go/api"
)

// KV is the key/value store. Its writes are not repeated once they may have been applied: they
// return [ErrOutcomeUnknown] instead.
type KV struct{ c *Client }

// kvQuery reads a key, or a prefix if mode is recurse or keys.
func kvQuery[T any](c *Client, key, mode string, params []Param, decode func(*Response) (T, error)) query[T] {
	q := query[T]{c: c, request: Request{Path: "/v1/kv/" + Escape(key), Query: values(params)}}
	if mode != "" {
		q.request.Query.Set(mode, "")
	}
	if mode == "" || key != "" {
		q.err = checkName(key)
	}
	q.request.Accept = []int{http.StatusNotFound}
	if full := "/kv/" + key; path.Clean(full) != strings.TrimSuffix(full, "/") {
		// A missing key such as q/../c is redirected to c, if that exists.
		q.request.Accept = append(q.request.Accept, http.StatusMovedPermanently)
	}
	q.decode = func(r *Response) (value T, err error) {
		if r.Status == http.StatusNotFound && len(r.Body) > 0 { // not the KV store's response
			return value, classify("", r)
		}
		return decode(r)
	}
	return q
}

func (kv KV) key(key string, params []Param) query[*KVEntry] {
	return kvQuery(kv.c, key, "", params, decodeFirst[KVEntry])
}

func (kv KV) prefix(prefix string, params []Param) query[[]KVEntry] {
	return kvQuery(kv.c, prefix, "recurse", params, decodeAs[[]KVEntry])
}

// Get returns an entry, or nil if the key does not exist.
func (kv KV) Get(ctx context.Context, key string, params ...Param) (*KVEntry, error) {
	return kv.key(key, params).get(ctx)
}

// List returns the entries whose keys start with prefix, sorted by key.
func (kv KV) List(ctx context.Context, prefix string, params ...Param) ([]KVEntry, error) {
	return kv.prefix(prefix, params).get(ctx)
}

// Keys returns the keys that start with prefix. If separator is not empty, each key is cut after
// the first separator that follows the prefix.
func (kv KV) Keys(ctx context.Context, prefix, separator string, params ...Param) ([]string, error) {
	params = append([]Param{{"separator", separator}}, params...)
	return kvQuery(kv.c, prefix, "keys", params, decodeAs[[]string]).get(ctx)
}

// WatchKey watches one key. The value is nil while the key does not exist.
func (kv KV) WatchKey(key string, options WatchOptions, params ...Param) *Watch[*KVEntry] {
	return kv.key(key, params).watch(options)
}

// WatchPrefix watches all entries whose keys start with prefix.
func (kv KV) WatchPrefix(prefix string, options WatchOptions, params ...Param) *Watch[[]KVEntry] {
	return kv.prefix(prefix, params).watch(options)
}

// Put stores the entry's Value and Flags under its Key.
func (kv KV) Put(ctx context.Context, entry KVEntry) error {
	_, err := kv.write(ctx, entry.Key, putRequest(entry))
	return err
}

// CAS is like [KV.Put], but returns false and changes nothing unless the stored ModifyIndex equals
// the entry's. A ModifyIndex of 0 requires that the key does not exist.
func (kv KV) CAS(ctx context.Context, entry KVEntry) (bool, error) {
	return kv.write(ctx, entry.Key, putRequest(entry, number("cas", entry.ModifyIndex)))
}

// Delete removes a key. A missing key is not an error.
func (kv KV) Delete(ctx context.Context, key string) error {
	_, err := kv.write(ctx, key, Request{Method: "DELETE"})
	return err
}

// DeleteCAS returns false and changes nothing if the key has another ModifyIndex.
func (kv KV) DeleteCAS(ctx context.Context, key string, modifyIndex uint64) (bool, error) {
	return kv.write(ctx, key, Request{Method: "DELETE", Query: values(nil, number("cas", modifyIndex))})
}

// DeleteTree removes all keys that start with prefix, which must not be empty.
func (kv KV) DeleteTree(ctx context.Context, prefix string) error {
	_, err := kv.write(ctx, prefix, Request{Method: "DELETE", Query: values(nil, Param{name: "recurse"})})
	return err
}

func number(name string, value uint64) Param { return Param{name, strconv.FormatUint(value, 10)} }

func putRequest(entry KVEntry, params ...Param) Request {
	return Request{Method: "PUT", Body: entry.Value, Query: values(params, number("flags", entry.Flags))}
}

func (kv KV) write(ctx context.Context, key string, r Request) (done bool, err error) {
	if err := checkName(key); err != nil {
		return false, err
	}
	r.Path = "/v1/kv/" + Escape(key)
	_, err = kv.c.JSON(ctx, r, nil, &done)
	return done, err
}

// Txn applies the operations atomically and returns the entries that they produce; deletions
// produce none. If an operation fails, nothing changes and the error is a [*TxnError]. A committed
// transaction whose results are too large to return yields no entries.
func (kv KV) Txn(ctx context.Context, ops ...KVOp) ([]KVEntry, error) {
	mode := readOnly
	wrapped := make([]struct{ KV KVOp }, len(ops))
	for i, op := range ops {
		if op.Key != "" || op.Verb != "get-tree" {
			if err := checkName(op.Key); err != nil {
				return nil, err
			}
		}
		if !strings.HasPrefix(op.Verb, "get") && !strings.HasPrefix(op.Verb, "check-") {
			mode = unsafeWrite
		}
		wrapped[i].KV = op
	}
	body, _ := json.Marshal(wrapped)
	response, err := kv.c.do(ctx, mode,
		Request{Method: "PUT", Path: "/v1/txn", Body: body, Accept: []int{http.StatusConflict}})
	if err != nil {
		return nil, err
	}
	var reply api.TxnReply
	if response.Status == http.StatusConflict {
		if json.Unmarshal(response.Body, &reply) != nil {
			return nil, classify("", response)
		}
		return nil, &TxnError{reply.Errors}
	}
	if err := response.decode(&reply); err != nil {
		return nil, err
	}
	var entries []KVEntry
	for _, result := range reply.Results {
		entries = append(entries, result.KV)
	}
	return entries, nil
}
