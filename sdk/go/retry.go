package konsul

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const (
	minBackoff      = 100 * time.Millisecond
	maxBackoff      = 2 * time.Second
	maxMessageBytes = 4096
)

// As in Consul, status 500 covers three cases that only the message distinguishes.
var (
	notProposed = regexp.MustCompile(`^(No cluster leader|No server of the cluster can be reached|` +
		`Remote DC has no server currently reachable)`)
	rejected = regexp.MustCompile(`(?i)^(invalid|missing|must |no path to datacenter|keys below|` +
		`datacenter \S+ has a read-only|the dr primary (is |has no lease))`)
)

// failure is a failed attempt that might succeed later or on another agent.
type failure struct {
	cause        error
	maybeApplied bool
	retryAfter   time.Duration
	token        func() string // of the attempt; nil if it failed before the request
}

func (f *failure) Error() string { return f.cause.Error() }
func (f *failure) Unwrap() error { return f.cause }

// classify returns a *failure or an *APIError for a response with an error status.
func classify(where string, r *Response) error {
	message := strings.TrimSpace(string(r.Body))
	// A forwarding agent that discards the server's response reports 429 with the server's name.
	discarded := r.Status == http.StatusTooManyRequests && strings.HasPrefix(message, "server ")
	safe := r.Status == http.StatusTooManyRequests && !discarded ||
		r.Status == http.StatusServiceUnavailable && strings.HasPrefix(message, "Too many") ||
		r.Status == http.StatusInternalServerError && notProposed.MatchString(message) ||
		r.Status == http.StatusForbidden && strings.Contains(message, "cannot be verified")
	final := r.Status < 500 || r.Status == http.StatusInternalServerError && rejected.MatchString(message)
	if token := r.token(); token != "" {
		message = strings.ReplaceAll(message, token, "[token]")
	}
	message = message[:min(len(message), maxMessageBytes)]
	if final && !safe && !discarded {
		return &APIError{r.Status, message}
	}
	seconds, _ := strconv.ParseUint(r.Header.Get("Retry-After"), 10, 16)
	return &failure{
		cause:        fmt.Errorf("%s: status %d: %s", where, r.Status, message),
		maybeApplied: !safe,
		retryAfter:   min(time.Duration(seconds)*time.Second, maxBackoff),
		token:        r.token,
	}
}

type retryMode int

const (
	readOnly retryMode = iota
	idempotentWrite
	unsafeWrite
)

// retry calls try for one agent after another, until it returns anything but a *failure.
func (s *shared) retry(ctx context.Context, mode retryMode, try func(context.Context, int) error) error {
	ctx, cancel := either(ctx, s.closed)
	defer cancel()
	if err := context.Cause(ctx); err != nil {
		return err
	}
	deadline := time.Now().Add(s.config.RetryFor)
	outcome, untrusted := ErrUnavailable, 0
	agent := int(s.current.Load())
	for failures := 1; ; failures++ {
		err := try(ctx, agent)
		f, ok := err.(*failure)
		if !ok {
			if err != nil && outcome == ErrOutcomeUnknown {
				return fmt.Errorf("%w: a retry failed: %w", outcome, err)
			}
			return err
		}
		if f.maybeApplied && mode != readOnly {
			outcome = ErrOutcomeUnknown
		}
		if ctx.Err() == nil {
			agent = s.failOver(agent)
		}
		if errors.As(f, new(*tls.CertificateVerificationError)) {
			untrusted++
		}
		pause := s.backoff(failures, f)
		// Waiting does not help if no agent's certificate is trusted.
		exhausted := failures >= len(s.config.Addresses) &&
			(time.Now().Add(pause).After(deadline) || untrusted == failures)
		if ctx.Err() == nil && (exhausted || f.maybeApplied && mode == unsafeWrite) {
			return fmt.Errorf("%w: %w", outcome, f.cause)
		}
		if err := sleep(ctx, pause); err != nil {
			return fmt.Errorf("%w: %w; last attempt: %w", outcome, err, f.cause)
		}
	}
}

// failOver returns the agent after a failed one. The client moves there too, unless a concurrent
// request has already moved it.
func (s *shared) failOver(failed int) int {
	next := (failed + 1) % len(s.config.Addresses)
	s.current.CompareAndSwap(int64(failed), int64(next))
	return next
}

// backoff returns the pause after consecutive failures, which is zero until every agent has failed.
func (s *shared) backoff(failures int, last *failure) time.Duration {
	round := failures / len(s.config.Addresses)
	if round == 0 {
		return 0
	}
	limit := min(minBackoff<<min(round-1, 10), maxBackoff)
	return max(limit/2+rand.N(limit/2), last.retryAfter)
}
