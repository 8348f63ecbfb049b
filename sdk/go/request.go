package konsul

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"
)

const maxResponseBytes = 1 << 30

// Request is a request to any endpoint of the HTTP API.
type Request struct {
	// Method defaults to GET.
	Method string
	// Path starts with a slash. Encode keys and names in it with [Escape].
	Path string
	// Query may override the client's ns and dc.
	Query  url.Values
	Header http.Header
	Body   []byte
	// Accept lists statuses other than 2xx that are returned as a response instead of an error.
	Accept []int
	// Idempotent allows a write to be retried like a read. Set it only if a late duplicate is harmless.
	Idempotent bool
	// Timeout overrides Config.Timeout, such as for a blocking query.
	Timeout time.Duration
}

// Response is a complete response with a 2xx or accepted status.
type Response struct {
	Status int
	Header http.Header
	Body   []byte
	// Index is the X-Consul-Index header, or 0.
	Index uint64

	sent  time.Time     // the start of the successful attempt
	token func() string // a function, so that printing a response does not reveal it
}

// Escape encodes a key or name, including its slashes, for Request.Path.
func Escape(name string) string { return url.PathEscape(name) }

// Do sends a request with failover and safe retries. It never follows a redirect.
func (c *Client) Do(ctx context.Context, r Request) (*Response, error) {
	if !strings.HasPrefix(r.Path, "/") || strings.ContainsAny(r.Path, "?#") {
		return nil, invalid("Request.Path must start with a slash and have no query; use Query and Escape")
	}
	mode := unsafeWrite
	if method := strings.ToUpper(r.Method); method == "" || method == "GET" || method == "HEAD" {
		mode = readOnly
	} else if r.Idempotent {
		mode = idempotentWrite
	}
	return c.do(ctx, mode, r)
}

func (c *Client) do(ctx context.Context, mode retryMode, r Request) (response *Response, err error) {
	addsKey := c.config.ExactlyOnce && mode == unsafeWrite && takesKey(r)
	if addsKey {
		response, err = c.exactlyOnce(ctx, r)
	} else {
		err = c.retry(ctx, mode, func(ctx context.Context, agent int) (err error) {
			response, err = c.attempt(ctx, agent, r)
			return err
		})
	}
	if err == nil && mode != readOnly && (addsKey || hasKey(r)) {
		err = c.confirmLocks(ctx, r, response)
	}
	if err != nil {
		return nil, err
	}
	return response, nil
}

// JSON is like [Client.Do], but encodes in as the body and decodes a 2xx response into out.
// Either may be nil.
func (c *Client) JSON(ctx context.Context, r Request, in, out any) (response *Response, err error) {
	if in != nil {
		if r.Body, err = json.Marshal(in); err != nil {
			return nil, invalid("encoding the request: %w", err)
		}
	}
	if response, err = c.Do(ctx, r); err != nil || out == nil {
		return response, err
	}
	return response, response.decode(out)
}

// decode leaves out unchanged unless the status is 2xx.
func (r *Response) decode(out any) error {
	if r.Status/100 != 2 {
		return nil
	}
	if err := json.Unmarshal(r.Body, out); err != nil {
		return fmt.Errorf("konsul: decoding the response: %w", err)
	}
	return nil
}

// attempt sends r to one agent, logging in as needed.
func (c *Client) attempt(ctx context.Context, agent int, r Request) (*Response, error) {
	r.Timeout = cmp.Or(r.Timeout, c.config.Timeout)
	if c.login == nil {
		return c.send(ctx, agent, r, c.config.Token)
	}
	for repeated := false; ; repeated = true {
		token, err := c.login.token(ctx, agent, min(r.Timeout, c.config.Timeout))
		if err != nil {
			return nil, err
		}
		response, err := c.send(ctx, agent, r, token)
		if repeated || !refused(err, http.StatusForbidden, "ACL not found") {
			return response, err
		}
		c.login.discard(token)
		r.Query = maps.Clone(r.Query)
		r.Query.Del("index") // a blocking query could outlast the next token too
	}
}

// send makes one HTTP exchange. The error is a *failure if another agent might succeed.
func (c *Client) send(ctx context.Context, agent int, r Request, token string) (*Response, error) {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	// The transport gets a second connection for a write only if it wrote nothing to the first.
	// It also resends a write that has an idempotency key.
	var connected atomic.Bool
	keyed := r.Header.Get(keyHeader) != ""
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn: func(string) { connected.Store(keyed && connected.Load()) },
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	})
	request, err := c.newRequest(ctx, agent, r, token)
	if err != nil {
		return nil, err
	}
	where := request.Method + " " + c.config.Addresses[agent] + r.Path
	response := &Response{sent: time.Now(), token: func() string { return token }}
	raw, err := c.transport.RoundTrip(request)
	if err == nil {
		response.Body, err = io.ReadAll(io.LimitReader(raw.Body, maxResponseBytes+1))
		raw.Body.Close()
	}
	if err != nil {
		return nil, &failure{cause: fmt.Errorf("%s: %w", where, err), maybeApplied: connected.Load(),
			token: response.token}
	}
	if len(response.Body) > maxResponseBytes {
		return nil, fmt.Errorf("konsul: %s: the response exceeds 1 GiB", where)
	}
	response.Status, response.Header = raw.StatusCode, raw.Header
	response.Index, _ = strconv.ParseUint(raw.Header.Get("X-Consul-Index"), 10, 64)
	if response.Status/100 == 2 || slices.Contains(r.Accept, response.Status) {
		return response, nil
	}
	return nil, classify(where, response)
}

func (c *Client) newRequest(ctx context.Context, agent int, r Request, token string) (*http.Request, error) {
	query := url.Values{}
	if c.namespace != "" {
		query.Set("ns", c.namespace)
	}
	if c.datacenter != "" {
		query.Set("dc", c.datacenter)
	}
	maps.Copy(query, r.Query)
	request, err := http.NewRequestWithContext(ctx, strings.ToUpper(r.Method),
		c.config.Addresses[agent]+r.Path, bytes.NewReader(r.Body))
	if err != nil {
		return nil, invalid("%w", err)
	}
	request.URL.RawQuery = query.Encode()
	request.Header.Set("Accept", "application/vnd.konsul.v1+json")
	maps.Copy(request.Header, r.Header)
	if token != "" {
		request.Header.Set("X-Consul-Token", token)
	}
	if c.config.BasicAuth != "" {
		user, password, _ := strings.Cut(c.config.BasicAuth, ":")
		request.SetBasicAuth(user, password)
	}
	return request, nil
}

// Param is a query parameter of a read.
type Param struct{ name, value string }

// Stale lets any server respond from its local state, even without a leader.
func Stale() Param { return Param{name: "stale"} }

// Consistent makes the leader confirm its leadership with a quorum first.
func Consistent() Param { return Param{name: "consistent"} }

// Passing selects the instances whose checks all pass.
func Passing() Param { return Param{name: "passing"} }

// Tag selects the instances with a tag.
func Tag(tag string) Param { return Param{"tag", tag} }

// Filter selects results with a filter expression.
func Filter(expression string) Param { return Param{"filter", expression} }

func values(params []Param, more ...Param) url.Values {
	query := url.Values{}
	for _, p := range slices.Concat(params, more) {
		query.Add(p.name, p.value)
	}
	return query
}

// checkName refuses keys and names that a URL or JSON cannot carry.
func checkName(name string) error {
	if name == "" || name == "." || name == ".." || !utf8.ValidString(name) {
		return invalid(`key or name %q must be UTF-8 and not "", "." or ".."`, name)
	}
	return nil
}

// query is a read with a typed result, for one request or a watch.
type query[T any] struct {
	c       *Client
	request Request
	err     error // an invalid argument
	decode  func(*Response) (T, error)
}

func decodeAs[T any](r *Response) (value T, err error) {
	err = r.decode(&value)
	return value, err
}

// decodeFirst decodes a list with at most one element.
func decodeFirst[T any](r *Response) (*T, error) {
	list, err := decodeAs[[]T](r)
	if err != nil || len(list) == 0 {
		return nil, err
	}
	return &list[0], nil
}

func (q query[T]) get(ctx context.Context) (value T, err error) {
	if q.err != nil {
		return value, q.err
	}
	response, err := q.c.Do(ctx, q.request)
	if err != nil {
		return value, err
	}
	return q.decode(response)
}
