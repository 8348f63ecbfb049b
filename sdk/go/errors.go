package konsul

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
)

// Test for these errors with [errors.Is].
var (
	// ErrUnavailable means that no agent served the request in time. Nothing was changed.
	ErrUnavailable = errors.New("konsul: unavailable")
	// ErrOutcomeUnknown means that a write may have been applied, or may still be applied.
	ErrOutcomeUnknown = errors.New("konsul: outcome unknown")
	// ErrPermissionDenied matches an [APIError] with status 403.
	ErrPermissionDenied = errors.New("konsul: permission denied")
	// ErrLockLost means that a [Lock], or a lock that an exactly-once write acquired, is no longer held.
	ErrLockLost = errors.New("konsul: lock lost")
	// ErrInvalid means that an argument or setting is invalid.
	ErrInvalid = errors.New("konsul: invalid argument")
	// ErrClosed means that the client has been closed.
	ErrClosed = errors.New("konsul: client closed")
)

// APIError is a response that refuses a request. Nothing was changed.
type APIError struct {
	Status  int
	Message string
}

func (e *APIError) Error() string { return fmt.Sprintf("konsul: status %d: %s", e.Status, e.Message) }

// Is reports whether target is [ErrPermissionDenied] and the status is 403.
func (e *APIError) Is(target error) bool {
	return target == ErrPermissionDenied && e.Status == http.StatusForbidden
}

// TxnError lists the failed operations of a transaction that was rolled back.
type TxnError struct {
	Errors []TxnFailure
}

func (e *TxnError) Error() string {
	var text strings.Builder
	text.WriteString("konsul: transaction rolled back")
	for _, failure := range e.Errors {
		fmt.Fprintf(&text, "; operation %d: %s", failure.OpIndex, failure.What)
	}
	return text.String()
}

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: %w", ErrInvalid, fmt.Errorf(format, args...))
}

// refused reports whether err is an APIError with this status and message prefix.
func refused(err error, status int, prefix string) bool {
	var e *APIError
	return errors.As(err, &e) && e.Status == status && strings.HasPrefix(e.Message, prefix)
}
