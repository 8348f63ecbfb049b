package konsul

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"konsul.io/sdk/go/api"
)

type lockOp struct{ Verb, Key, Session, Namespace string }

// hasKey reports whether the caller has set an idempotency key, in any spelling.
func hasKey(r Request) bool {
	for name := range r.Header {
		if strings.EqualFold(name, keyHeader) {
			return true
		}
	}
	return false
}

// lockChecks returns a check-session for each lock that r acquires and does not give up again.
func lockChecks(r Request) (checks []struct{ KV lockOp }) {
	var ops []struct{ KV lockOp }
	if key, ok := strings.CutPrefix(r.Path, "/v1/kv/"); ok && r.Query.Has("acquire") {
		key, _ = url.PathUnescape(key)
		ops = append(ops, struct{ KV lockOp }{lockOp{Verb: "lock", Key: key, Session: r.Query.Get("acquire")}})
	} else if r.Path == "/v1/txn" {
		_ = json.Unmarshal(r.Body, &ops) // the server has accepted it
	}
	sessions, namespace := map[string]string{}, ""
	for _, each := range ops {
		op := each.KV
		namespace = cmp.Or(namespace, op.Namespace)
		switch op.Verb {
		case "lock":
			sessions[op.Key] = op.Session
		case "unlock", "delete", "delete-cas":
			delete(sessions, op.Key)
		case "delete-tree":
			maps.DeleteFunc(sessions, func(key, _ string) bool { return strings.HasPrefix(key, op.Key) })
		}
	}
	for key, session := range sessions {
		checks = append(checks, struct{ KV lockOp }{lockOp{"check-session", key, session, namespace}})
	}
	return checks
}

// acquisitions returns the CreateIndex and LockIndex, which identify an acquisition, of each key in
// the response to a transaction.
func acquisitions(response *Response) map[string][2]uint64 {
	var reply api.TxnReply
	_ = response.decode(&reply) // the response to ?acquire has no entries
	found := map[string][2]uint64{}
	for _, result := range reply.Results {
		found[result.KV.Key] = [2]uint64{result.KV.CreateIndex, result.KV.LockIndex}
	}
	return found
}

// confirmLocks checks that the locks of a write with an idempotency key are still held, because its
// response may be that of an earlier attempt. It does not rely on the Idempotent-Replayed header,
// which servers of version 1.0 do not send.
func (c *Client) confirmLocks(ctx context.Context, r Request, response *Response) error {
	if response.Status != http.StatusOK || strings.TrimSpace(string(response.Body)) == "false" {
		return nil
	}
	checks := lockChecks(r)
	if len(checks) == 0 {
		return nil
	}
	read := Request{Method: "PUT", Path: "/v1/txn", Query: values(nil, Consistent()), Header: r.Header.Clone(),
		Accept: []int{http.StatusConflict}, Timeout: r.Timeout}
	maps.DeleteFunc(read.Header, func(name string, _ []string) bool { return strings.EqualFold(name, keyHeader) })
	read.Body, _ = json.Marshal(checks)
	for _, name := range []string{"ns", "dc", "token"} {
		if r.Query.Has(name) {
			read.Query[name] = r.Query[name]
		}
	}
	current, err := c.do(ctx, readOnly, read)
	if err != nil {
		// Not wrapped, because ErrUnavailable and APIError promise that nothing was changed.
		return fmt.Errorf("%w: the write was applied, but its locks cannot be confirmed: %v", ErrOutcomeUnknown, err)
	}
	held, reported := current.Status == http.StatusOK, acquisitions(response)
	for key, acquisition := range acquisitions(current) {
		// A session that has acquired the key again has another fencing token.
		if first, ok := reported[key]; ok && first != acquisition {
			held = false
		}
	}
	if !held {
		return fmt.Errorf("%w: the write was applied, but its lock has since been lost", ErrLockLost)
	}
	return nil
}
