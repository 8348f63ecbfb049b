package owned

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	konsul "konsul.io/sdk/go"
)

// Konsul's limits for one request.
const (
	maxOps  = 128
	maxBody = 512 << 10
)

// ErrNoNamespace is part of the Failure for a Konsul namespace that does not exist.
var ErrNoNamespace = errors.New("create it in Konsul")

var (
	noNamespace = regexp.MustCompile(`^Namespace ".*" does not exist$`)
	staleOp     = regexp.MustCompile(`(?s), index is stale$|^failed index check |^failed to check index, |^Missing node registration$`)
)

// op is one encoded operation of a transaction.
type op = json.RawMessage

func newOp(kind string, fields map[string]any) op {
	encoded, _ := json.Marshal(map[string]any{kind: fields}) // Callers pass only plain data.
	return encoded
}

func kvOp(verb, key string, index uint64, value []byte) op {
	return newOp("KV", map[string]any{"Verb": verb, "Key": key, "Index": index, "Value": value})
}

// batch sends the requests of one Plan, and packs operations into as few transactions as fit.
type batch struct {
	ctx    context.Context
	client *konsul.Client
	ops    []op
	size   int
	// Steps that finish runs in order, after the pending operations are committed.
	later []func() error
	// About the config entry that was read last.
	warnings []string
}

// add queues operations that must commit together.
func (b *batch) add(ops ...op) error {
	size := 0
	for _, each := range ops {
		size += len(each) + 1
	}
	if len(b.ops)+len(ops) > maxOps || b.size+size >= maxBody {
		if err := b.commit(); err != nil {
			return err
		}
	}
	b.ops, b.size = append(b.ops, ops...), b.size+size
	return nil
}

// commit sends the pending operations and ops.
func (b *batch) commit(ops ...op) error {
	if len(ops) > 0 {
		if err := b.add(ops...); err != nil {
			return err
		}
	}
	pending := b.ops
	b.ops, b.size = nil, 0
	if len(pending) == 0 {
		return nil
	}
	request := konsul.Request{Method: "PUT", Path: "/v1/txn", Accept: []int{http.StatusConflict}}
	response, err := b.call(request, pending, nil)
	if err != nil || response.Status != http.StatusConflict {
		return err
	}
	var result struct{ Errors []struct{ What string } }
	if json.Unmarshal(response.Body, &result) != nil || len(result.Errors) == 0 {
		return Fail(Rejected, "%s", response.Body)
	}
	if what := result.Errors[0].What; !staleOp.MatchString(what) {
		return Fail(Rejected, "%s", what)
	}
	return fmt.Errorf("%w: %s", ErrStale, result.Errors[0].What)
}

func (b *batch) finish() error {
	if err := b.commit(); err != nil {
		return err
	}
	for _, step := range b.later {
		if err := step(); err != nil {
			return err
		}
	}
	return b.commit()
}

// in returns an empty batch for another Konsul namespace.
func (b *batch) in(namespace string) *batch {
	return &batch{ctx: b.ctx, client: b.client.WithNamespace(namespace)}
}

// call sends one request, and turns a refusal into a Failure.
func (b *batch) call(request konsul.Request, in, out any) (*konsul.Response, error) {
	response, err := b.client.JSON(b.ctx, request, in, out)
	return response, classify(err)
}

func classify(err error) error {
	if err == nil {
		return nil
	}
	if errors.Is(err, konsul.ErrInvalid) {
		return Fail(Invalid, "%v", err)
	}
	if _, quota, found := strings.Cut(err.Error(), "status 429: Quota exceeded"); found {
		return Fail(Rejected, "Quota exceeded%s", quota)
	}
	refusal, ok := errors.AsType[*konsul.APIError](err)
	if !ok {
		return err
	}
	if noNamespace.MatchString(refusal.Message) {
		return fmt.Errorf("%w; %w", Fail(Rejected, "%s", refusal.Message), ErrNoNamespace)
	}
	return Fail(Rejected, "%s", refusal.Message)
}

// getKeys returns an entry for each key, in order; with ModifyIndex 0 for a missing one.
func (b *batch) getKeys(keys []string) ([]konsul.KVEntry, error) {
	var entries []konsul.KVEntry
	for chunk := range slices.Chunk(keys, maxOps) {
		var ops []konsul.KVOp
		for _, key := range chunk {
			ops = append(ops, konsul.KVOp{Verb: "get-or-empty", Key: key})
		}
		found, err := b.client.KV.Txn(b.ctx, ops...)
		refusal, ok := errors.AsType[*konsul.APIError](err)
		if ok && refusal.Status == http.StatusRequestEntityTooLarge && len(chunk) > 1 {
			found, err = nil, nil // The values do not fit in one response.
			for half := range slices.Chunk(chunk, (len(chunk)+1)/2) {
				part, err := b.getKeys(half)
				if err != nil {
					return nil, err
				}
				found = append(found, part...)
			}
		}
		if err != nil {
			return nil, classify(err)
		}
		if len(found) != len(chunk) {
			return nil, fmt.Errorf("read %d of %d keys", len(found), len(chunk))
		}
		entries = append(entries, found...)
	}
	return entries, nil
}
