package scenarios

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	konsul "konsul.io/sdk/go"
	"konsul.io/sdk/go/api"
)

// follow reads the first event, and then in the background all others until the final one.
func follow[T any](s *scenario, watch *konsul.Watch[T], final func(T) bool) func() (any, error) {
	last := must(watch.Next(s.ctx))
	return background(func() (any, error) {
		for !final(last.Value) {
			event, err := watch.Next(s.ctx)
			if err != nil {
				return nil, err
			}
			s.that(event.Index > last.Index && !event.Reset, "%+v follows %+v", event, last)
			last = event
		}
		return nil, nil
	})
}

func watchFailover(s *scenario) {
	c, key := s.atLeader(), s.prefix+"k"
	var failures atomic.Int64
	options := konsul.WatchOptions{OnError: func(error) { failures.Add(1) }}
	followers := []func() (any, error){
		follow(s, c.KV.WatchKey(key, options),
			func(e *konsul.KVEntry) bool { return e != nil && string(e.Value) == "6" }),
		follow(s, c.KV.WatchPrefix(s.prefix, options, konsul.Stale()),
			func(all []konsul.KVEntry) bool { return len(all) == 7 }),
		follow(s, c.Health.WatchService("go-watched", options, konsul.Passing()),
			func(all []konsul.Instance) bool { return len(all) == 1 && all[0].Service.Address == "192.0.2.6" }),
	}
	for i := 1; i <= 6; i++ {
		time.Sleep(150 * time.Millisecond) // lets the watches block again
		if i == 4 {
			s.control("kill-leader", nil)
		}
		s.put(key, fmt.Sprint(i))
		s.put(fmt.Sprint(key, i), "")
		s.eventually("a registration", func() bool {
			return nil == s.admin.Catalog.Register(s.ctx, api.RegisterRequest{Node: "go-watched", Address: "192.0.2.1",
				Service: api.Service{Service: "go-watched", Address: fmt.Sprint("192.0.2.", i)}})
		})
	}
	for _, result := range followers {
		must(result())
	}
	s.that(failures.Load() > 0, "no watch noticed the kill")
	check(s.admin.Catalog.Deregister(s.ctx, api.DeregisterRequest{Node: "go-watched"}))
}

func watchOutage(s *scenario) {
	var failures atomic.Int64
	options := konsul.WatchOptions{Wait: 200 * time.Millisecond, OnError: func(error) { failures.Add(1) }}
	watch := s.proxied(konsul.Config{}).KV.WatchKey(s.prefix, options, konsul.Stale())
	index := must(watch.Next(s.ctx)).Index
	ctx, cancel := context.WithCancel(s.ctx)
	result := background(func() (any, error) { return watch.Next(ctx) })
	for status, body := range map[int]string{500: "No cluster leader", 404: ""} {
		s.equal(watch.Err(), nil)
		before := failures.Load()
		s.respond("GET", 1000, status, body, object{"X-Consul-Index": fmt.Sprint(index), "X-Consul-KnownLeader": "false"})
		s.eventually("the report", func() bool { return failures.Load() > before })
		s.is(watch.Err(), konsul.ErrUnavailable)
		s.control("heal", nil)
		s.eventually("the recovery", func() bool { return watch.Err() == nil })
	}
	cancel()
	s.is(errorOf(result()), context.Canceled)
}

func watchCursor(s *scenario) {
	c, key := s.proxied(konsul.Config{}), s.prefix+"k"
	s.put(key, "first")
	cursor := must(c.KV.WatchKey(key, konsul.WatchOptions{}).Next(s.ctx)).Index
	watch := c.KV.WatchKey(key, konsul.WatchOptions{Cursor: cursor})
	s.is(errorOf(watch.Next(s.within(400*time.Millisecond))), context.DeadlineExceeded)

	s.put(key, "second")
	s.respond(key, 1, 200, `[{"Value":"b2xk"}]`, object{"X-Consul-Index": fmt.Sprint(cursor - 1)})
	event := must(watch.Next(s.ctx))
	s.equal([]any{string(event.Value.Value), event.Reset}, []any{"second", false})
	s.equal(len(s.requests("consistent")), 1)

	watch = c.KV.WatchKey(key, konsul.WatchOptions{Cursor: cursor + 1e9, Wait: time.Hour}, konsul.Stale())
	reset := must(watch.Next(s.ctx))
	s.equal([]any{string(reset.Value.Value), reset.Reset, reset.Index}, []any{"second", true, event.Index})
	check(c.KV.Delete(s.ctx, key))
	event = must(watch.Next(s.ctx))
	s.that(event.Value == nil && !event.Reset, "got %+v after the deletion", event)
}

func watchLimits(s *scenario) {
	c, key := s.proxied(konsul.Config{}), s.prefix+"k"
	s.respond(key, 1000, 404, "", object{"X-Consul-Index": "0"})
	watch := c.KV.WatchKey(key, konsul.WatchOptions{})
	started := time.Now()
	must(watch.Next(s.ctx))
	s.is(errorOf(watch.Next(s.within(time.Second))), context.DeadlineExceeded)
	count, limit := len(s.requests(key)), int(time.Since(started)/(100*time.Millisecond))+1
	s.that(count > 1 && count <= limit, "%d requests, want at most %d", count, limit)
	s.control("reset", nil)

	// A blocking query outlasts the timeout of other requests.
	token := s.control("token", object{"rules": `key_prefix "" { policy = "read" }`})
	reader := s.proxied(konsul.Config{Token: token.Secret, Timeout: time.Second})
	watch = reader.KV.WatchKey(key, konsul.WatchOptions{})
	must(watch.Next(s.ctx))
	result := background(func() (any, error) { return watch.Next(s.ctx) })
	time.Sleep(1500 * time.Millisecond)
	s.equal(len(s.requests("index=")), 1)
	must(s.admin.Do(s.ctx, konsul.Request{Method: "DELETE", Path: "/v1/acl/token/" + token.Accessor}))
	s.is(errorOf(result()), konsul.ErrPermissionDenied)

	watch = c.KV.WatchKey(key, konsul.WatchOptions{})
	must(watch.Next(s.ctx))
	result = background(func() (any, error) { return watch.Next(s.ctx) })
	check(c.Close())
	s.is(errorOf(result()), konsul.ErrClosed)
}
