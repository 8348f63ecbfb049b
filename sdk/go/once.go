package konsul

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"maps"
	"net/http"
	"regexp"
	"strings"
	"time"
)

const (
	keyHeader = "Idempotency-Key"
	// Servers keep the result of a write for at least twice as long.
	keyedRetryFor = time.Minute
)

var keyedRoutes = regexp.MustCompile(`^(PUT|DELETE) /v1/kv/|^PUT /v1/(txn$|session/create$|event/fire/)`)

// takesKey leaves out locks, which resolve unknown outcomes themselves.
func takesKey(r Request) bool {
	return keyedRoutes.MatchString(strings.ToUpper(r.Method)+" "+r.Path) && !r.Query.Has("acquire")
}

// exactlyOnce repeats a write with one key. Once its outcome is unknown, it keeps the token, to
// which the key belongs.
func (c *Client) exactlyOnce(ctx context.Context, r Request) (response *Response, err error) {
	key := make([]byte, 16)
	if _, err := rand.Read(key); err != nil {
		return nil, err
	}
	header := http.Header{keyHeader: {hex.EncodeToString(key)}}
	maps.Copy(header, r.Header)
	r.Header, r.Timeout = header, cmp.Or(r.Timeout, c.config.Timeout)
	var unknown *failure
	var sent time.Time
	err = c.retry(ctx, idempotentWrite, func(ctx context.Context, agent int) (err error) {
		if unknown == nil {
			sent = time.Now()
			response, err = c.attempt(ctx, agent, r)
			if f, ok := err.(*failure); ok && f.maybeApplied && f.token != nil {
				unknown = f
			}
			return err
		}
		if time.Since(sent) > keyedRetryFor {
			return errors.New("the servers may have dropped the first result")
		}
		response, err = c.send(ctx, agent, r, unknown.token())
		return err
	})
	return response, err
}
