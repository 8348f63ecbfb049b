package scenarios

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	konsul "konsul.io/sdk/go"
	"konsul.io/sdk/go/api"
)

func lockExclusion(s *scenario) {
	key := s.prefix + "lock"
	var mu sync.Mutex
	var tokens []uint64
	holders := 0
	update := func(change func()) int { mu.Lock(); defer mu.Unlock(); change(); return len(tokens) }
	ctx, stop := context.WithCancel(s.ctx)
	defer stop()
	var contenders []func() (any, error)
	for range 3 {
		c := s.atLeader()
		contenders = append(contenders, background(func() (any, error) {
			for {
				lock, err := c.Lock(ctx, key, konsul.LockOptions{})
				if err != nil {
					return nil, err
				}
				update(func() { holders++; s.equal(holders, 1); tokens = append(tokens, lock.Token()) })
				time.Sleep(30 * time.Millisecond)
				update(func() { holders-- })
				s.equal(lock.Unlock(s.ctx), nil)
			}
		}))
	}
	s.eventually("acquisitions", func() bool { return update(func() {}) >= 5 })
	s.control("kill-leader", nil)
	before := update(func() {})
	s.eventually("acquisitions after the kill", func() bool { return update(func() {}) >= before+5 })
	stop()
	for _, result := range contenders {
		s.is(errorOf(result()), context.Canceled)
	}
	s.equal(s.get(key).Flags, uint64(0x2ddccbc058a50c18))
	check(s.admin.KV.Delete(s.ctx, key))
	tokens = append(tokens, must(s.admin.Lock(s.ctx, key, konsul.LockOptions{})).Token())
	for i := 1; i < len(tokens); i++ {
		s.that(tokens[i] > tokens[i-1], "the tokens do not increase: %v", tokens)
	}

	s.put(s.prefix+"data", "precious")
	s.is(errorOf(s.admin.Lock(s.ctx, s.prefix+"data", konsul.LockOptions{})), konsul.ErrInvalid)
	s.equal(string(s.get(s.prefix+"data").Value), "precious")
}

func lockUnknownOutcome(s *scenario) {
	c, key := s.proxied(konsul.Config{}), s.prefix+"lock"
	s.control("fault", object{"action": "drop", "match": "acquire=", "count": 1})
	lock := must(c.Lock(s.ctx, key, konsul.LockOptions{}))
	s.equal([]any{s.get(key).Session, s.get(key).ModifyIndex}, []any{lock.Session(), lock.Token()})
	s.equal(len(s.requests("acquire=")), 1)

	ctx, cancel := context.WithCancel(s.ctx)
	waiter := background(func() (any, error) { return c.Lock(ctx, key, konsul.LockOptions{Name: "go-waiter"}) })
	s.eventually("the waiter's session", func() bool { return s.sessions("go-waiter") == 1 })
	s.eventually("the waiter to block", func() bool { return len(s.requests("index=")) >= 2 })
	cancel()
	s.is(errorOf(waiter()), context.Canceled)
	s.eventually("the waiter's cleanup", func() bool { return len(s.requests("session/destroy")) == 1 && s.sessions("go-waiter") == 0 })
	s.equal(s.get(key).Session, lock.Session())

	// A waiter survives the loss of its session. Close releases the lock without a lock delay.
	options := konsul.LockOptions{Name: "go-next", TTL: 3 * time.Second}
	next := background(func() (*konsul.Lock, error) { return s.admin.Lock(s.ctx, key, options) })
	s.eventually("the next session", func() bool { return s.sessions("go-next") == 1 })
	for _, session := range must(s.admin.Session.List(s.ctx)) {
		if session.Name == "go-next" {
			check(s.admin.Session.Destroy(s.ctx, session.ID))
		}
	}
	s.control("fault", object{"action": "drop", "match": "release=", "count": 1})
	check(c.Close())
	s.is(lock.Err(), konsul.ErrClosed)
	s.equal(must(next()).Session(), s.get(key).Session)
}

func lockLoss(s *scenario) {
	key, data := s.prefix+"lock", s.prefix+"data"
	options := konsul.LockOptions{TTL: 3 * time.Second, LockDelay: -1}
	first := must(s.proxied(konsul.Config{}).Lock(s.ctx, key, options))

	// One silent agent does not cost the lock.
	s.control("fault", object{"action": "hang", "agent": s.requests("acquire=")[0].Agent})
	time.Sleep(options.TTL + 500*time.Millisecond)
	s.equal(first.Err(), nil)

	s.control("fault", object{"action": "hang"})
	cut := time.Now()
	noticed := background(func() (time.Time, error) { <-first.Context().Done(); return time.Now(), nil })
	second := must(s.admin.Lock(s.ctx, key, konsul.LockOptions{LockDelay: -1}))
	acquired, lost := time.Now(), must(noticed())
	s.that(lost.Before(acquired), "the loss was noticed %v after the next acquisition", lost.Sub(acquired))
	s.that(lost.Sub(cut) < options.TTL+500*time.Millisecond, "the loss was noticed after %v", lost.Sub(cut))
	s.that(second.Token() > first.Token(), "token %d follows %d", second.Token(), first.Token())
	s.control("heal", nil)
	s.is(first.Unlock(s.ctx), konsul.ErrLockLost)
	s.equal(len(s.requests("release=")), 0)

	set := konsul.KVOp{Verb: "set", Key: data, Value: []byte("held")}
	s.equal(must(second.Txn(s.ctx, set))[0].Key, data)
	var failed *konsul.TxnError
	_, err := second.Txn(s.ctx, konsul.KVOp{Verb: "check-not-exists", Key: data})
	s.that(errors.As(err, &failed) && failed.Errors[0].OpIndex == 0, "got %v", err)
	check(s.admin.Session.Destroy(s.ctx, second.Session()))
	s.eventually("the loss", func() bool { return second.Context().Err() != nil })
	s.is(second.Err(), konsul.ErrLockLost)

	// The server refuses the write of a holder that has not noticed its loss.
	s.control("fault", object{"action": "hang", "match": "index="})
	third := must(s.proxied(konsul.Config{}).Lock(s.ctx, key, konsul.LockOptions{TTL: time.Hour}))
	check(s.admin.KV.Delete(s.ctx, key))
	s.equal(third.Err(), nil)
	s.is(errorOf(third.Txn(s.ctx, konsul.KVOp{Verb: "delete", Key: data})), konsul.ErrLockLost)
	s.equal(string(s.get(data).Value), "held")
}

func replayedLock(s *scenario) {
	c, key := s.proxied(konsul.Config{ExactlyOnce: true, RetryFor: time.Millisecond}), s.prefix+"a lock"
	session := must(s.admin.Session.Create(s.ctx, api.SessionRequest{TTL: "1m"}))
	lock, unlock := konsul.KVOp{Verb: "lock", Key: key, Session: session}, konsul.KVOp{Verb: "unlock", Key: key, Session: session}
	s.control("fault", object{"action": "drop", "match": "PUT", "count": 1})
	first := must(c.KV.Txn(s.ctx, lock))[0]
	s.equal(first.ModifyIndex, s.get(key).ModifyIndex)
	replay := fmt.Sprintf(`{"Results":[{"KV":{"Key":%q,"CreateIndex":%d,"LockIndex":1}}]}`, key, first.CreateIndex)
	for _, change := range []konsul.KVOp{unlock, lock} {
		must(c.KV.Txn(s.ctx, change))
		s.respond("PUT", 1, 200, replay, nil)
		s.is(errorOf(c.KV.Txn(s.ctx, lock)), konsul.ErrLockLost)
	}
	must(c.KV.Txn(s.ctx, lock, unlock))

	// With the caller's own key.
	acquire := konsul.Request{Method: "PUT", Path: "/v1/kv/" + konsul.Escape(key), Query: url.Values{"acquire": {session}},
		Header: http.Header{"Idempotency-Key": {session}}}
	must(c.Do(s.ctx, acquire))
	s.equal(must(c.Do(s.ctx, acquire)).Header.Get("Idempotent-Replayed"), "true")
	must(c.KV.Txn(s.ctx, unlock))
	s.is(errorOf(c.Do(s.ctx, acquire)), konsul.ErrLockLost)

	s.respond("consistent", 100, 500, "No cluster leader", nil)
	s.is(errorOf(c.KV.Txn(s.ctx, lock)), konsul.ErrOutcomeUnknown)
}

func election(s *scenario) {
	key := s.prefix + "leader"
	options := konsul.LockOptions{TTL: 8 * time.Second, LockDelay: time.Minute}
	s.that(must(s.admin.Leader(s.ctx, key)) == nil, "there is a leader")
	first := must(s.atLeader().Campaign(s.ctx, key, []byte("first"), options))
	next := background(func() (*konsul.Lock, error) { return s.admin.Campaign(s.ctx, key, []byte("second"), options) })
	node := must(s.admin.Session.Info(s.ctx, first.Session())).Node
	s.control("kill-leader", nil)
	time.Sleep(options.TTL + time.Second)
	s.eventually("the node to be marked as failed", func() bool {
		var checks []api.Check
		must(s.admin.JSON(s.ctx, konsul.Request{Path: "/v1/health/state/critical"}, nil, &checks))
		return slices.ContainsFunc(checks, func(c api.Check) bool { return c.Node == node })
	})
	s.equal(first.Err(), nil)
	s.equal(string(must(s.admin.Leader(s.ctx, key)).Value), "first")

	resigned := time.Now()
	check(first.Unlock(s.ctx))
	check(first.Unlock(s.ctx))
	second := must(next())
	s.that(time.Since(resigned) < options.LockDelay/2, "the lock delay applied")
	s.that(second.Token() > first.Token(), "token %d follows %d", second.Token(), first.Token())
	s.equal(string(must(s.admin.Leader(s.ctx, key)).Value), "second")
	check(second.Unlock(s.ctx))
	s.that(must(s.admin.Leader(s.ctx, key)) == nil, "there is a leader")
}

func registration(s *scenario) {
	all := addresses("SDK_HTTP_ADDRS")
	c, agent := s.client(konsul.Config{Addresses: []string{all[3], all[0]}}), s.client(konsul.Config{Addresses: all[3:]})
	service, options := konsul.ServiceDefinition{Name: "go-web", ID: "go web/1"}, konsul.RegisterOptions{TTL: 3 * time.Second}
	s.is(errorOf(c.Register(s.ctx, service, options)), konsul.ErrInvalid)
	service.Address = "192.0.2.1"
	service.Checks = []api.CheckDefinition{{Name: "own", Status: "passing", TTL: uint64(time.Hour)}}
	s.is(errorOf(s.client(konsul.Config{Token: "unknown"}).Register(s.ctx, service, options)), konsul.ErrPermissionDenied)
	registered := must(c.Register(s.ctx, service, options))
	nodes := func(params ...konsul.Param) string {
		var names []string
		for _, instance := range must(s.admin.Health.Service(s.ctx, service.Name, params...)) {
			names = append(names, fmt.Sprint(instance.Node.Node, ":", len(instance.Checks)))
		}
		return fmt.Sprint(names)
	}
	s.eventually("the instance", func() bool { return nodes(konsul.Passing()) == "[a100:3]" })
	for end := time.Now().Add(options.TTL + time.Second); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		s.equal(nodes(konsul.Passing()), "[a100:3]")
	}

	check(agent.Agent.Deregister(s.ctx, service.ID))
	s.eventually("the instance to return", func() bool { return must(agent.Agent.Services(s.ctx))[service.ID].Address != "" })

	s.control("stop", object{"agent": 3})
	s.eventually("the instance to move", func() bool { return nodes(konsul.Passing(), konsul.Filter(`Node.Node == n1`)) == "[n1:3]" })
	s.control("start", object{"agent": 3})
	s.eventually("the old instance to be removed", func() bool { return nodes() == "[n1:3]" })

	check(registered.Close(s.ctx))
	check(registered.Close(s.ctx))
	s.eventually("the deregistration", func() bool { return nodes() == "[]" })
}
