// Package owned makes the Konsul objects of one owner match a declared set. It follows the
// ownership records of konsulctl apply: a record is written before its object and deleted after
// it, so an interrupted run leaves nothing that the next one cannot find.
package owned

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	konsul "konsul.io/sdk/go"
)

// Reasons of a Failure.
const (
	// Invalid needs a change of the declaration.
	Invalid = "Invalid"
	// Rejected may pass after a change in Konsul, such as a new namespace or KV schema.
	Rejected = "Rejected"
	// Conflict passes when the other owner releases the object.
	Conflict = "Conflict"
)

// Failure is an error that an immediate retry does not fix.
type Failure struct{ Reason, Message string }

func (f *Failure) Error() string { return f.Message }

// Fail returns a *Failure.
func Fail(reason, format string, args ...any) error {
	return &Failure{reason, fmt.Sprintf(format, args...)}
}

// Reason returns the reason of the Failure in err, or "".
func Reason(err error) string {
	if failure, ok := errors.AsType[*Failure](err); ok {
		return failure.Reason
	}
	return ""
}

// ErrStale reports that an object changed between Prepare and Apply. Prepare again.
var ErrStale = errors.New("concurrent change in Konsul")

// Set is the declared state of objects of one type.
type Set struct {
	// Global objects are shared by all datacenters.
	Global bool

	kind  string   // TYPE of the ownership records
	noun  string   // for messages
	names []string // sorted record names
	order []string // the same names, if they are to be written in another order
	probe probe    // a blocking query that returns when an object may have changed
	// inspect reads objects, declared or not.
	inspect func(b *batch, names []string) (map[string]object, error)
}

// None returns the empty set of the same type.
func (s Set) None() Set {
	s.names, s.order = nil, nil
	return s
}

// Len is the number of declared objects.
func (s Set) Len() int { return len(s.names) }

// Has reports whether the object with this record name is declared.
func (s Set) Has(name string) bool {
	_, found := slices.BinarySearch(s.names, name)
	return found
}

// object is what inspect found, and how to change it.
type object struct {
	exists, equal bool
	// If set, why the object must be neither written nor deleted.
	protected error
	// write stores the declared object, and commits claim with it or before it.
	write func(claim op) error
	// remove deletes the object if it exists, and commits release with that or after it.
	remove func(release op) error
}

// Claim is everything that an owner declares in one datacenter and namespace.
type Claim struct {
	Owner string
	Set   Set
	// Adopt takes over existing objects that have no record.
	Adopt bool
	// Retain releases undeclared objects instead of deleting them.
	Retain bool
	// Objects in Spare are retained in any case.
	Spare Set
}

// Plan holds the state that a Claim was compared with. Apply it once, with the context of Prepare.
type Plan struct {
	Claim
	batch   *batch
	names   []string
	records map[string]record
	objects map[string]object
}

// Prepare reads the declared and the owned objects, and writes nothing. It fails with a Conflict
// if any declared object is not available to the owner.
func Prepare(ctx context.Context, client *konsul.Client, claim Claim) (*Plan, error) {
	p := &Plan{Claim: claim, batch: &batch{ctx: ctx, client: client}}
	if err := p.read(); err != nil {
		return nil, err
	}
	for _, name := range p.Set.names {
		record, object := p.records[name], p.objects[name]
		switch {
		case object.protected != nil:
			return nil, object.protected
		case record.index != 0 && record.Owner != p.Owner:
			return nil, Fail(Conflict, "%s %q is managed by %q (ownership record %s)",
				p.Set.noun, name, record.Owner, record.key)
		case record.index == 0 && object.exists && !p.Adopt:
			return nil, Fail(Conflict, `%s %q exists and has no owner; `+
				`to take it over, add the annotation konsul.io/adopt: "true"`, p.Set.noun, name)
		}
	}
	return p, nil
}

func (p *Plan) read() (err error) {
	if p.records, err = readRecords(p.batch, p.Owner, p.Set); err != nil {
		return err
	}
	p.names = slices.Sorted(maps.Keys(p.records))
	p.objects, err = p.Set.inspect(p.batch, p.names)
	return err
}

// Apply writes the objects that differ, then prunes those that are no longer declared.
func (p *Plan) Apply() error {
	err := p.apply()
	if reason := Reason(err); reason == Invalid || reason == Rejected {
		if undoErr := p.undoClaims(); undoErr != nil {
			return undoErr
		}
	}
	return err
}

// Warnings returns what Konsul says has no effect in the declared config entry.
func (p *Plan) Warnings() []string { return p.batch.warnings }

func (p *Plan) apply() error {
	order := p.Set.order
	if order == nil {
		order = p.Set.names
	}
	for _, name := range order {
		record, object := p.records[name], p.objects[name]
		claim, changed := record.claim(recordValue{p.Owner, name, p.Retain})
		var err error
		if !object.equal {
			err = object.write(claim)
		} else if changed {
			err = p.batch.add(claim)
		}
		if err != nil {
			return err
		}
	}
	for _, name := range p.names {
		if !p.Set.Has(name) {
			if err := p.release(name, p.Retain || p.Spare.Has(name)); err != nil {
				return err
			}
		}
	}
	return p.batch.finish()
}

func (p *Plan) release(name string, retain bool) error {
	record, object := p.records[name], p.objects[name]
	release := kvOp("delete-cas", record.key, record.index, nil)
	if retain || object.protected != nil {
		return p.batch.add(release)
	}
	return object.remove(release)
}

// undoClaims deletes the records that this plan created for objects that Konsul then refused.
func (p *Plan) undoClaims() error {
	before := p.records
	p.batch = &batch{ctx: p.batch.ctx, client: p.batch.client}
	if err := p.read(); err != nil {
		return err
	}
	for _, name := range p.Set.names {
		if before[name].index == 0 && p.records[name].Owner == p.Owner && !p.objects[name].equal {
			if err := p.release(name, p.objects[name].exists); err != nil {
				return err
			}
		}
	}
	return p.batch.finish()
}

// Lower folds case as Konsul does: only in ASCII.
func Lower(text string) string {
	return strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return r + 'a' - 'A'
		}
		return r
	}, text)
}
