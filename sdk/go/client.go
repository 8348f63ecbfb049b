package konsul

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// Client sends requests to one of several agents. It is safe for concurrent use.
type Client struct {
	KV      KV
	Catalog Catalog
	Health  Health
	Session Sessions
	Agent   Agent

	namespace, datacenter string
	*shared
}

// shared is the state that a client has in common with its views.
type shared struct {
	config    Config
	transport *http.Transport
	current   atomic.Int64 // index into config.Addresses
	login     *loginState  // nil with a static token

	// Close cancels closing, waits for the tasks to clean up, and then cancels closed.
	closing, closed       context.Context
	setClosing, setClosed context.CancelCauseFunc
	mu                    sync.Mutex // orders tasks.Add before tasks.Wait
	tasks                 sync.WaitGroup
	closeOnce             sync.Once
}

// New validates the configuration and returns a client. It does not contact an agent.
func New(config Config) (*Client, error) {
	if err := config.resolve(); err != nil {
		return nil, err
	}
	tlsConfig, err := config.TLS.build()
	if err != nil {
		return nil, err
	}
	connectTimeout := min(config.Timeout, 3*time.Second)
	s := &shared{config: config, transport: &http.Transport{
		DialContext:         (&net.Dialer{Timeout: connectTimeout}).DialContext,
		TLSClientConfig:     tlsConfig,
		TLSHandshakeTimeout: connectTimeout,
		MaxIdleConnsPerHost: 32,
		// Below the agent's idle timeout: a write that races with a close has an unknown outcome.
		IdleConnTimeout: 30 * time.Second,
	}}
	s.closed, s.setClosed = context.WithCancelCause(context.Background())
	s.closing, s.setClosing = context.WithCancelCause(s.closed)
	if config.Login != nil {
		s.login = newLoginState(*config.Login,
			s.view(cmp.Or(config.Login.Namespace, config.Namespace), config.Datacenter))
	}
	return s.view(config.Namespace, config.Datacenter), nil
}

func (s *shared) view(namespace, datacenter string) *Client {
	c := &Client{namespace: namespace, datacenter: datacenter, shared: s}
	c.KV, c.Catalog, c.Health, c.Session, c.Agent = KV{c}, Catalog{c}, Health{c}, Sessions{c}, Agent{c}
	return c
}

// WithNamespace returns a view of the client for another namespace; "" keeps the current one.
// Views share connections and the token, and closing one closes all.
func (c *Client) WithNamespace(namespace string) *Client {
	return c.view(cmp.Or(namespace, c.namespace), c.datacenter)
}

// WithDatacenter is like [Client.WithNamespace] for a datacenter.
func (c *Client) WithDatacenter(datacenter string) *Client {
	return c.view(c.namespace, cmp.Or(datacenter, c.datacenter))
}

// String describes the client without its token.
func (c *Client) String() string { return fmt.Sprintf("konsul.Client%q", c.config.Addresses) }

// Close ends watches, releases locks, deregisters registrations, logs out and cancels the remaining
// requests. If no agent responds, it waits at most twice Config.Timeout, and the servers clean up
// after the TTLs. Only a failed logout is reported.
func (c *Client) Close() (err error) {
	c.closeOnce.Do(func() {
		c.mu.Lock()
		c.setClosing(ErrClosed)
		c.mu.Unlock()
		c.tasks.Wait()
		if c.login != nil {
			err = c.login.logout()
		}
		c.setClosed(ErrClosed)
		c.transport.CloseIdleConnections()
	})
	return err
}

// task is a goroutine that works until it is stopped and then cleans up.
type task struct {
	ctx  context.Context
	stop context.CancelCauseFunc
	done chan struct{}
	err  error // of the cleanup; valid after done
}

// start runs work until t.ctx ends, and then cleanup. Close stops the task and waits for it.
func (s *shared) start(t *task, work func(), cleanup func(context.Context) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closing.Err() != nil {
		return ErrClosed
	}
	t.ctx, t.stop = context.WithCancelCause(s.closing)
	t.done = make(chan struct{})
	s.tasks.Add(1)
	go func() {
		defer s.tasks.Done()
		defer close(t.done)
		work()
		ctx, cancel := context.WithTimeout(context.Background(), s.config.Timeout)
		defer cancel()
		t.err = cleanup(ctx)
	}()
	return nil
}

// finish stops the task and waits for its cleanup, which continues if ctx ends first.
func (t *task) finish(ctx context.Context, cause error) error {
	t.stop(cause)
	select {
	case <-t.done:
		return t.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// either returns a context that ends when ctx or other does, with that one's cause.
func either(ctx, other context.Context) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	if other.Err() != nil {
		cancel(context.Cause(other))
	}
	unlink := context.AfterFunc(other, func() { cancel(context.Cause(other)) })
	return ctx, func() { unlink(); cancel(nil) }
}

// sleep returns the context's cause if it has ended or ends first.
func sleep(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
	return context.Cause(ctx)
}
