package konsul

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"konsul.io/sdk/go/api"
)

// LockFlags marks a key as a lock, as in `konsulctl lock` and Consul's Go client.
const LockFlags uint64 = 0x2ddccbc058a50c18

// The end of a lock delay does not wake blocking queries, so it is polled.
const lockPollInterval = 250 * time.Millisecond

var errUnlocked = fmt.Errorf("%w: unlocked by the holder", ErrLockLost)

// LockOptions configures [Client.Lock].
type LockOptions struct {
	// Value is stored in the key, such as the holder's address.
	Value []byte
	// Name labels the session. The default is the key.
	Name string
	// TTL is how long the lock survives without a renewal. The default is 15 s.
	TTL time.Duration
	// LockDelay is how long a lost lock cannot be acquired, so that its holder can stop working.
	// The default is 15 s; a negative value means none. It does not apply after Unlock.
	LockDelay time.Duration
}

// Lock is one acquisition of a key. It is safe for concurrent use, and cannot be acquired again.
type Lock struct {
	task
	c            *Client
	key, session string
	options      LockOptions
	token        uint64
	timeout      time.Duration             // of one attempt; leaves time to try other agents
	expires      atomic.Pointer[time.Time] // never later than the session's expiry on the servers
	monitored    chan struct{}             // closed when nothing acquires or watches the key any more
}

// Lock waits until it holds the key, through any outage, or until ctx ends. Afterwards ctx no longer
// matters: the lock is renewed until it is unlocked or lost. `konsulctl lock P` uses the key P/.lock.
func (c *Client) Lock(ctx context.Context, key string, options LockOptions) (*Lock, error) {
	if err := checkName(key); err != nil {
		return nil, err
	}
	if options.TTL < 0 {
		return nil, invalid("LockOptions.TTL must not be negative")
	}
	options.TTL = cmp.Or(options.TTL, 15*time.Second)
	options.LockDelay = max(cmp.Or(options.LockDelay, 15*time.Second), 0)
	options.Value = slices.Clone(options.Value)
	ctx, cancel := either(ctx, c.closing)
	defer cancel()
	for {
		l := &Lock{c: c, key: key, options: options, timeout: min(c.config.Timeout, options.TTL/4),
			monitored: make(chan struct{})}
		err := l.open(ctx)
		if err == nil {
			if err = l.acquire(ctx); err == nil {
				return l, nil
			}
			// The cleanup continues in the background if no agent responds.
			brief, cancel := context.WithTimeout(context.Background(), time.Second)
			_ = l.Unlock(brief)
			cancel()
		}
		if !transient(err) && !errors.Is(err, ErrLockLost) {
			return nil, err
		}
		if err := sleep(ctx, lockPollInterval); err != nil {
			return nil, err
		}
	}
}

// transient reports whether a request ran out of time or agents, and was not refused.
func transient(err error) bool {
	return (errors.Is(err, ErrUnavailable) || errors.Is(err, ErrOutcomeUnknown)) &&
		!errors.As(err, new(*tls.CertificateVerificationError))
}

// open creates the session and starts renewing it.
func (l *Lock) open(ctx context.Context) error {
	request := createRequest(true)
	request.Timeout = l.timeout
	var created api.Session
	response, err := l.c.JSON(ctx, request, api.SessionRequest{
		Name:       cmp.Or(l.options.Name, l.key),
		TTL:        milliseconds(l.options.TTL),
		LockDelay:  milliseconds(l.options.LockDelay),
		NodeChecks: []string{}, // survive the failure of the agent
	}, &created)
	if err != nil {
		return err
	}
	l.session = created.ID
	l.renewed(response.sent)
	return l.c.start(&l.task, l.renew, l.cleanUp)
}

func (l *Lock) renewed(sent time.Time) {
	expires := sent.Add(l.options.TTL)
	l.expires.Store(&expires)
}

func (l *Lock) lose(format string, args ...any) {
	l.stop(fmt.Errorf("%w: %w", ErrLockLost, fmt.Errorf(format, args...)))
}

func (l *Lock) expire() { l.lose("no renewal succeeded within the TTL of %v", l.options.TTL) }

func (l *Lock) renew() {
	expiry := time.AfterFunc(time.Until(*l.expires.Load()), l.expire)
	defer expiry.Stop()
	request := renewRequest(l.session)
	request.Timeout = l.timeout
	untilDue := func() time.Duration { return time.Until(*l.expires.Load()) - l.options.TTL/3*2 }
	for pause := untilDue(); sleep(l.ctx, pause) == nil; {
		response, err := l.c.Do(l.ctx, request)
		switch {
		case err != nil:
			pause = lockPollInterval
		case response.Status == http.StatusNotFound:
			l.lose("the session no longer exists")
		default:
			l.renewed(response.sent)
			expiry.Reset(time.Until(*l.expires.Load()))
			pause = untilDue()
		}
	}
}

// acquire decides only by reading the key, so an acquire request with an unknown outcome does no harm.
func (l *Lock) acquire(ctx context.Context) (err error) {
	defer func() {
		if err != nil {
			close(l.monitored)
		}
	}()
	ctx, cancel := either(ctx, l.ctx)
	defer cancel()
	watch := l.watch()
	for {
		event, err := watch.Next(ctx)
		if err != nil {
			return err
		}
		entry := cmp.Or(event.Value, &KVEntry{Flags: LockFlags})
		switch {
		case entry.Flags != LockFlags:
			return invalid("key %q exists and is not a lock", l.key)
		case entry.Session == l.session:
			if err := l.Err(); err != nil {
				return err
			}
			l.token = entry.ModifyIndex
			go l.monitor(watch)
			return nil
		case entry.Session != "":
			continue
		}
		acquired, err := l.write(ctx, "acquire", false)
		if refused(err, http.StatusInternalServerError, "invalid session") {
			l.lose("the session no longer exists")
		} else if err != nil && !transient(err) {
			return err
		} else if !acquired {
			_ = sleep(ctx, lockPollInterval)
		}
		watch = l.watch()
	}
}

func (l *Lock) watch() *Watch[*KVEntry] {
	q := l.c.KV.key(l.key, []Param{Consistent()})
	q.request.Timeout = l.timeout
	return q.watch(WatchOptions{Wait: min(l.options.TTL, 30*time.Second), OnError: func(error) {}})
}

func (l *Lock) write(ctx context.Context, verb string, idempotent bool) (bool, error) {
	request := putRequest(KVEntry{Value: l.options.Value, Flags: LockFlags}, Param{verb, l.session})
	request.Idempotent, request.Timeout = idempotent, l.timeout
	return l.c.KV.write(ctx, l.key, request)
}

func (l *Lock) monitor(watch *Watch[*KVEntry]) {
	defer close(l.monitored)
	for l.ctx.Err() == nil {
		if event, err := watch.Next(l.ctx); err != nil {
			l.lose("watching the key: %w", err)
		} else if event.Value == nil || event.Value.Session != l.session {
			l.lose("the session no longer holds the key")
		}
	}
}

// cleanUp destroys the session. Releasing first avoids the lock delay, which a lost lock must keep.
func (l *Lock) cleanUp(ctx context.Context) error {
	<-l.monitored
	var lost, released error
	if cause := context.Cause(l.ctx); cause == errUnlocked || cause == ErrClosed {
		_, released = l.write(ctx, "release", true)
	} else {
		lost = cause
	}
	request := destroyRequest(l.session)
	request.Timeout = l.timeout
	_, destroyed := l.c.Do(ctx, request)
	return cmp.Or(lost, released, destroyed)
}

// Token returns the fencing token, which is higher than that of every earlier holder of the key.
// A protected resource should reject tokens below the highest that it has seen.
func (l *Lock) Token() uint64 { return l.token }

// Session returns the ID of the session that holds the key.
func (l *Lock) Session() string { return l.session }

// Context returns a context that ends when the lock is lost or unlocked, or the client is closed.
func (l *Lock) Context() context.Context { return l.ctx }

// Err returns nil while the lock is held, and then [ErrLockLost] with the reason, or [ErrClosed].
func (l *Lock) Err() error {
	if time.Until(*l.expires.Load()) <= 0 { // after a pause, the timer may not have run yet
		l.expire()
	}
	return context.Cause(l.ctx)
}

// Unlock ends the lock's context and releases the key. It returns [ErrLockLost] if the lock had
// been lost. If it fails otherwise, the session expires after its TTL. It may be called repeatedly.
func (l *Lock) Unlock(ctx context.Context) error { return l.finish(ctx, errUnlocked) }

// Txn is like [KV.Txn], but returns [ErrLockLost] and changes nothing unless the lock is still held.
func (l *Lock) Txn(ctx context.Context, ops ...KVOp) ([]KVEntry, error) {
	if err := l.Err(); err != nil {
		return nil, err
	}
	guard := KVOp{Verb: "check-session", Key: l.key, Session: l.session}
	entries, err := l.c.KV.Txn(ctx, append([]KVOp{guard}, ops...)...)
	if failed, ok := err.(*TxnError); ok {
		for i, failure := range failed.Errors {
			if failure.OpIndex == 0 {
				l.lose("%s", failure.What)
				return nil, l.Err()
			}
			failed.Errors[i].OpIndex--
		}
	}
	return entries[min(1, len(entries)):], err
}

// Campaign waits until this candidate leads the election at key, and publishes value there. The
// leadership lasts as long as the lock; Unlock resigns. See [Client.Lock].
func (c *Client) Campaign(ctx context.Context, key string, value []byte, options LockOptions) (*Lock, error) {
	options.Value = value
	return c.Lock(ctx, key, options)
}

// Leader returns the entry of the election at key, or nil if there is no leader. To follow the
// election, use [KV.WatchKey]: the entry has a Session while there is a leader.
func (c *Client) Leader(ctx context.Context, key string) (*KVEntry, error) {
	entry, err := c.KV.Get(ctx, key)
	if entry == nil || entry.Session == "" {
		return nil, err
	}
	return entry, nil
}
