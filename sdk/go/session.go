package konsul

import (
	"context"
	"net/http"
	"time"

	"konsul.io/sdk/go/api"
)

// Sessions manages sessions by hand. [Client.Lock] creates and renews its own.
type Sessions struct{ c *Client }

// Create returns the ID of a new session. TTL and LockDelay are strings such as "15s".
func (s Sessions) Create(ctx context.Context, session api.SessionRequest) (string, error) {
	// A duplicate is harmless only if it expires.
	ttl, _ := session.TTL.(string)
	duration, _ := time.ParseDuration(ttl)
	var created api.Session
	_, err := s.c.JSON(ctx, createRequest(duration > 0), session, &created)
	return created.ID, err
}

// Info returns a session, or nil if it does not exist.
func (s Sessions) Info(ctx context.Context, id string, params ...Param) (*api.Session, error) {
	request := Request{Path: "/v1/session/info/" + Escape(id), Query: values(params)}
	return query[*api.Session]{s.c, request, checkName(id), decodeFirst[api.Session]}.get(ctx)
}

// List returns all sessions.
func (s Sessions) List(ctx context.Context, params ...Param) ([]api.Session, error) {
	return listQuery[[]api.Session](s.c, "/v1/session/list", params).get(ctx)
}

// Renew restarts a session's TTL and returns the session, or nil if it no longer exists.
func (s Sessions) Renew(ctx context.Context, id string) (*api.Session, error) {
	return query[*api.Session]{s.c, renewRequest(id), checkName(id), decodeFirst[api.Session]}.get(ctx)
}

// Destroy ends a session. Its locks are released after its lock delay.
func (s Sessions) Destroy(ctx context.Context, id string) error {
	if err := checkName(id); err != nil {
		return err
	}
	_, err := s.c.Do(ctx, destroyRequest(id))
	return err
}

func createRequest(expires bool) Request {
	return Request{Method: "PUT", Path: "/v1/session/create", Idempotent: expires}
}

func renewRequest(id string) Request {
	return Request{Method: "PUT", Path: "/v1/session/renew/" + Escape(id),
		Accept: []int{http.StatusNotFound}, Idempotent: true}
}

func destroyRequest(id string) Request {
	return Request{Method: "PUT", Path: "/v1/session/destroy/" + Escape(id), Idempotent: true}
}
