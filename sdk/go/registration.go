package konsul

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"
)

// RegisterOptions configures [Client.Register].
type RegisterOptions struct {
	// TTL is how long the instance stays healthy without a heartbeat. The default is 15 s.
	TTL time.Duration
	// DeregisterAfter is how long the agent keeps a critical instance. The default and minimum is a minute.
	DeregisterAfter time.Duration
	// OnError, if set, is called when a heartbeat fails on every agent or is refused. It must not block.
	OnError func(error)
}

// Registration keeps a service instance registered and healthy until it is closed.
type Registration struct {
	task
	c           *Client
	id, checkID string
	body        []byte
	options     RegisterOptions

	// Only the task uses these once it has started.
	agent      int          // has the registration, or is the next to get it
	registered bool         // with agent
	token      string       // with which it was registered
	suspects   map[int]bool // all agents that may have the registration
}

// Register registers an instance with a TTL check, and sends heartbeats until the registration or
// the client is closed. It registers again if the agent loses the instance, and with another agent
// if the agent fails. ctx limits only the first registration.
func (c *Client) Register(ctx context.Context, service ServiceDefinition, options RegisterOptions) (*Registration, error) {
	service.ID = cmp.Or(service.ID, service.Name)
	if err := cmp.Or(checkName(service.Name), checkName(service.ID)); err != nil {
		return nil, err
	}
	if service.Address == "" && service.SocketPath == "" && len(c.config.Addresses) > 1 {
		return nil, invalid("with several agents the service needs an Address, or it would change on a failover")
	}
	if options.TTL < 0 || options.DeregisterAfter < 0 {
		return nil, invalid("RegisterOptions.TTL and DeregisterAfter must not be negative")
	}
	options.TTL = cmp.Or(options.TTL, 15*time.Second)
	r := &Registration{c: c, id: service.ID, checkID: "service:" + service.ID + ":ttl", options: options,
		suspects: map[int]bool{}}
	checks := []any{map[string]string{
		"CheckID": r.checkID, "Name": "Heartbeat", "Status": "passing", "TTL": milliseconds(options.TTL),
		"DeregisterCriticalServiceAfter": milliseconds(max(options.DeregisterAfter, time.Minute)),
	}}
	for _, check := range service.Checks {
		checks = append(checks, check)
	}
	var err error
	r.body, err = json.Marshal(struct {
		ServiceDefinition
		Checks []any
	}{service, checks})
	if err != nil {
		return nil, invalid("encoding the service: %w", err)
	}

	// The task starts first, so that it also cleans up after a registration with an unknown outcome.
	first := make(chan error, 1)
	if err := c.start(&r.task, func() { r.run(ctx, first) }, r.cleanUp); err != nil {
		return nil, err
	}
	if err := <-first; err != nil {
		r.stop(err)
		return nil, err
	}
	return r, nil
}

// Close stops the heartbeats and deregisters the instance. If that fails, the instance turns critical
// after the TTL and is removed after DeregisterAfter. It may be called repeatedly.
func (r *Registration) Close(ctx context.Context) error { return r.finish(ctx, ErrClosed) }

func (r *Registration) run(ctx context.Context, first chan<- error) {
	ctx, cancel := either(ctx, r.ctx)
	err := r.c.retry(ctx, idempotentWrite, r.heartbeat)
	cancel()
	if first <- err; err != nil {
		return
	}
	for started := time.Now(); sleep(r.ctx, r.options.TTL/3-time.Since(started)) == nil; {
		started = time.Now()
		r.deregisterOthers(r.ctx)
		err = r.heartbeat(r.ctx, r.agent)
		for tried := 1; tried < len(r.c.config.Addresses) && r.ctx.Err() == nil; tried++ {
			if _, ok := err.(*failure); !ok {
				break
			}
			err = r.heartbeat(r.ctx, r.c.failOver(r.agent))
		}
		if err != nil && r.ctx.Err() == nil && r.options.OnError != nil {
			r.options.OnError(err)
		}
	}
}

// heartbeat makes the instance pass on the agent, and registers it there if necessary.
func (r *Registration) heartbeat(ctx context.Context, agent int) error {
	update := updateRequest(r.checkID, "passing", "")
	if r.registered && agent == r.agent {
		response, err := r.send(ctx, agent, update)
		// The agent syncs with the token of the registration, which expires after a new login.
		if err == nil && response.token() == r.token || err != nil && !refused(err, http.StatusNotFound, "") {
			return err
		}
	}
	r.agent, r.registered = agent, false
	register := registerRequest()
	register.Body = r.body
	response, err := r.send(ctx, agent, register)
	if f, ok := err.(*failure); err == nil || ok && f.maybeApplied {
		r.suspects[agent] = true
	}
	if err != nil {
		return err
	}
	r.registered, r.token = true, response.token()
	_, err = r.send(ctx, agent, update) // registering again keeps a critical status
	return err
}

func (r *Registration) send(ctx context.Context, agent int, request Request) (*Response, error) {
	request.Timeout = min(r.c.config.Timeout, r.options.TTL/4)
	return r.c.attempt(ctx, agent, request)
}

// deregisterOthers tries each earlier agent once, briefly enough not to endanger the TTL.
func (r *Registration) deregisterOthers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, min(r.c.config.Timeout/2, r.options.TTL/4))
	defer cancel()
	for agent := range r.suspects {
		if agent != r.agent {
			if _, err := r.send(ctx, agent, deregisterRequest(r.id)); err == nil {
				delete(r.suspects, agent)
			}
		}
	}
}

func (r *Registration) cleanUp(ctx context.Context) error {
	r.deregisterOthers(ctx)
	if !r.suspects[r.agent] {
		return nil
	}
	_, err := r.c.attempt(ctx, r.agent, deregisterRequest(r.id))
	if _, ok := err.(*failure); ok {
		return fmt.Errorf("%w: %w", ErrOutcomeUnknown, err)
	}
	return err
}
