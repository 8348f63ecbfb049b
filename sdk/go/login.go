package konsul

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"
)

// Login configures login with an auth method. The client logs in before its first request, again
// before the token expires or after it has been deleted, and logs out on Close.
type Login struct {
	// Method is the name of the auth method.
	Method string
	// Namespace is the namespace of the auth method. The default is Config.Namespace.
	Namespace string
	// BearerToken is called for each login. See [BearerTokenFile].
	BearerToken func(context.Context) (string, error)
}

// BearerTokenFile returns a Login.BearerToken function that reads a file each time, such as a
// projected Kubernetes service account token.
func BearerTokenFile(path string) func(context.Context) (string, error) {
	return func(context.Context) (string, error) { return readText(path) }
}

// loginToken is immutable. Its times are on the monotonic clock, and zero if it does not expire.
type loginToken struct {
	secret           string
	renewAt, expires time.Time
}

func (t *loginToken) valid() bool {
	return t != nil && (t.expires.IsZero() || time.Now().Before(t.expires))
}
func (t *loginToken) fresh() bool {
	return t.valid() && (t.renewAt.IsZero() || time.Now().Before(t.renewAt))
}

type loginState struct {
	Login
	c       *Client
	current atomic.Pointer[loginToken]
	busy    chan struct{} // held during a login, and for good after the logout
}

func newLoginState(login Login, c *Client) *loginState {
	return &loginState{Login: login, c: c, busy: make(chan struct{}, 1)}
}

// token returns a usable token, for which it may log in through the agent.
func (l *loginState) token(ctx context.Context, agent int, timeout time.Duration) (string, error) {
	if t := l.current.Load(); t.fresh() || t.valid() && len(l.busy) > 0 {
		return t.secret, nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	select {
	case l.busy <- struct{}{}:
		defer func() { <-l.busy }()
	case <-ctx.Done():
		return "", &failure{cause: fmt.Errorf("waiting for a login: %w", ctx.Err())}
	}
	if t := l.current.Load(); t.fresh() {
		return t.secret, nil
	}
	t, err := l.login(ctx, agent, timeout)
	if err != nil {
		old := l.current.Load()
		if !old.valid() {
			return "", err
		}
		t = &loginToken{old.secret, time.Now().Add(time.Second), old.expires}
	}
	l.current.Store(t)
	return t.secret, nil
}

func (l *loginState) login(ctx context.Context, agent int, timeout time.Duration) (*loginToken, error) {
	bearer, err := l.BearerToken(ctx)
	if err != nil {
		return nil, fmt.Errorf("konsul: getting the bearer token: %w", err)
	}
	body, _ := json.Marshal(map[string]string{"AuthMethod": l.Method, "BearerToken": bearer})
	response, err := l.c.send(ctx, agent,
		Request{Method: "POST", Path: "/v1/acl/login", Body: body, Timeout: timeout}, "")
	if f, ok := err.(*failure); ok {
		f.maybeApplied = false // the request that needs the token has not been sent
	}
	if err != nil {
		return nil, err
	}
	var issued struct {
		SecretID                   string
		CreateTime, ExpirationTime time.Time
	}
	if err := response.decode(&issued); err != nil {
		return nil, err
	}
	t := &loginToken{secret: issued.SecretID}
	if !issued.ExpirationTime.IsZero() {
		// Both times are the server's, so a skewed local clock does not matter.
		lifetime := issued.ExpirationTime.Sub(issued.CreateTime)
		t.renewAt, t.expires = response.sent.Add(lifetime/3*2), response.sent.Add(lifetime)
	}
	return t, nil
}

// discard drops a token that the servers do not know, unless it has already been replaced.
func (l *loginState) discard(secret string) {
	if t := l.current.Load(); t != nil && t.secret == secret {
		l.current.CompareAndSwap(t, nil)
	}
}

func (l *loginState) logout() error {
	timeout := l.c.config.Timeout
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	select {
	case l.busy <- struct{}{}:
	case <-ctx.Done():
	}
	t := l.current.Swap(nil)
	if !t.valid() {
		return nil
	}
	err := l.c.retry(ctx, idempotentWrite, func(ctx context.Context, agent int) error {
		request := Request{Method: "POST", Path: "/v1/acl/logout", Timeout: timeout / 3}
		_, err := l.c.send(ctx, agent, request, t.secret)
		if refused(err, http.StatusForbidden, "ACL not found") {
			return nil
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("logging out: %w", err)
	}
	return nil
}
