package konsul

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"strconv"
	"sync/atomic"
	"time"
)

const minWatchInterval = 100 * time.Millisecond

var errNoLeader = errors.New("the server has no leader, so its data may be outdated")

// WatchOptions configures a [Watch].
type WatchOptions struct {
	// Cursor resumes after the event with this Index. With 0, the first event is the current state.
	Cursor uint64
	// Wait limits one blocking query, and so the time to notice a silent agent. The default is 30 s.
	Wait time.Duration
	// OnError is called with each failure that the watch retries, and for each stale read from a
	// server without a leader. Without it, the first of each outage is logged with [slog.Warn].
	OnError func(error)
}

// Event is one state of the watched data. Changes in quick succession may appear as one event.
type Event[T any] struct {
	Value T
	// Index is the cursor from which to resume. It increases with each event, unless Reset is set.
	Index uint64
	// Reset reports that the cluster's index went backwards, as after it was rebuilt.
	Reset bool
}

// Watch follows a query across agent failures. It has no goroutine and needs no closing.
// Calls of Next must not overlap.
type Watch[T any] struct {
	query[T]
	options WatchOptions
	cursor  atomic.Uint64
	outage  atomic.Pointer[error]
	synced  bool // the last read succeeded, so the cursor is not in the agent's future
	last    time.Time
}

func (q query[T]) watch(options WatchOptions) *Watch[T] {
	if options.Wait < 0 {
		q.err = invalid("WatchOptions.Wait must not be negative")
	}
	options.Wait = cmp.Or(options.Wait, 30*time.Second)
	w := &Watch[T]{query: q, options: options}
	w.cursor.Store(options.Cursor)
	return w
}

// Cursor returns the Index of the last event. It may be called concurrently with Next.
func (w *Watch[T]) Cursor() uint64 { return w.cursor.Load() }

// Err returns [ErrUnavailable] with its cause while the last event may be outdated: from a failure that
// OnError reports until the next successful read. It may be called concurrently with Next.
func (w *Watch[T]) Err() error {
	if cause := w.outage.Load(); cause != nil {
		return fmt.Errorf("%w: %w", ErrUnavailable, *cause)
	}
	return nil
}

func (w *Watch[T]) report(cause error) {
	first := w.outage.Swap(&cause) == nil
	if w.options.OnError != nil {
		w.options.OnError(cause)
	} else if first {
		slog.Warn("konsul: watch is not current; retrying", "path", w.request.Path, "error", cause)
	}
}

// Next waits for the next event. It retries transient failures indefinitely, which [Watch.Err] shows,
// and returns an error only if ctx ends, the client is closed or an agent refuses the query.
func (w *Watch[T]) Next(ctx context.Context) (Event[T], error) {
	if w.err != nil {
		return Event[T]{}, w.err
	}
	ctx, cancel := either(ctx, w.c.closing)
	defer cancel()
	failures, confirming := 0, false
	for pause := time.Duration(0); ; {
		if err := sleep(ctx, max(pause, time.Until(w.last.Add(minWatchInterval)))); err != nil {
			return Event[T]{}, err
		}
		w.last = time.Now()
		agent := int(w.c.current.Load())
		response, err := w.c.attempt(ctx, agent, w.nextRequest(confirming))
		w.synced = err == nil
		if ctx.Err() != nil {
			continue
		}
		if f, ok := err.(*failure); ok {
			w.c.failOver(agent)
			failures++
			pause = w.c.backoff(failures, f)
			w.report(f.cause)
			continue
		} else if err != nil {
			return Event[T]{}, err
		}
		index, cursor := max(response.Index, 1), w.Cursor()
		if response.Header.Get("X-Consul-KnownLeader") == "false" {
			w.report(errNoLeader)
		} else if index >= cursor || confirming {
			w.outage.Store(nil)
		}
		if index > cursor || index < cursor && confirming {
			value, err := w.decode(response)
			if err != nil {
				return Event[T]{}, err
			}
			w.cursor.Store(index)
			return Event[T]{value, index, index < cursor}, nil
		}
		// A lower index may come from a lagging server, so only a consistent read can confirm it.
		failures, pause, confirming = 0, 0, index < cursor
	}
}

func (w *Watch[T]) nextRequest(confirming bool) Request {
	r := w.request
	r.Query = maps.Clone(r.Query)
	if confirming {
		r.Query.Del("stale")
		r.Query.Set("consistent", "")
	} else if w.synced {
		wait := w.options.Wait
		r.Query.Set("index", strconv.FormatUint(w.Cursor(), 10))
		r.Query.Set("wait", milliseconds(wait))
		r.Timeout = wait + wait/16 + cmp.Or(r.Timeout, w.c.config.Timeout)
	}
	return r
}

// milliseconds formats a duration for the API, rounded up.
func milliseconds(d time.Duration) string {
	return strconv.FormatInt((d+time.Millisecond-1).Milliseconds(), 10) + "ms"
}
