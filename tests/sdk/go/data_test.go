package scenarios

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	konsul "konsul.io/sdk/go"
	"konsul.io/sdk/go/api"
)

func kv(s *scenario) {
	store, ctx, a, b := s.admin.KV, s.ctx, s.prefix+"a", s.prefix+"dir b/c"
	s.that(s.get(a) == nil, "a missing key has an entry")
	s.equal(len(must(store.List(ctx, s.prefix))), 0)
	binary := []byte{0, 255, '\n', 128}
	check(store.Put(ctx, konsul.KVEntry{Key: a, Value: binary}))
	check(store.Put(ctx, konsul.KVEntry{Key: b}))
	list := must(store.List(ctx, s.prefix))
	s.equal([]any{len(list), list[0].Value, len(list[1].Value)}, []any{2, binary, 0})
	s.equal(must(store.Keys(ctx, s.prefix, "")), []string{a, b})
	s.equal(must(store.Keys(ctx, s.prefix, " ", konsul.Consistent())), []string{a, s.prefix + "dir "})
	s.that(slices.Contains(must(store.Keys(ctx, "", "/", konsul.Stale())), "go/"), "the root lacks go/")

	old := list[0]
	old.Value = []byte("new")
	s.equal(must(store.CAS(ctx, entry(a, "exists"))), false)
	s.equal(must(store.CAS(ctx, old)), true)
	s.equal(must(store.CAS(ctx, old)), false)
	s.equal(must(store.DeleteCAS(ctx, a, old.ModifyIndex)), false)

	var failed *konsul.TxnError
	_, err := store.Txn(ctx, konsul.KVOp{Verb: "delete", Key: b}, konsul.KVOp{Verb: "check-not-exists", Key: a})
	s.that(errors.As(err, &failed) && len(failed.Errors) == 1 && failed.Errors[0].OpIndex == 1, "got %v", err)
	s.that(s.get(b) != nil, "%v, but it deleted a key", err)
	results := must(store.Txn(ctx, konsul.KVOp{Verb: "set", Key: b, Value: binary}, konsul.KVOp{Verb: "get", Key: a}))
	s.equal([]any{results[0].Key, string(results[1].Value), s.get(b).Value}, []any{b, "new", binary})
	s.equal(len(must(store.Txn(ctx))), 0)

	s.equal(must(store.DeleteCAS(ctx, a, results[1].ModifyIndex)), true)
	check(store.Delete(ctx, b))
	s.equal(len(must(store.Keys(ctx, s.prefix, ""))), 0)
	s.put(b, "")
	check(store.DeleteTree(ctx, s.prefix))
	s.that(s.get(b) == nil, "the tree was not deleted")
	s.status(store.Put(ctx, konsul.KVEntry{Key: a, Value: make([]byte, 5<<20)}), 413)
}

func keyNames(s *scenario) {
	store := s.admin.KV
	var keys []string
	for _, name := range []string{"a b", "%2F", "%", "?x=1", "#", "+", "a/../b", "a//b", "./", "ключ🔑", "c"} {
		keys = append(keys, s.prefix+name)
	}
	slices.Sort(keys)
	for _, key := range append(keys, "/"+s.prefix) {
		check(store.Put(s.ctx, entry(key, key)))
		s.equal([]string{s.get(key).Key, string(s.get(key).Value)}, []string{key, key})
	}
	s.equal(must(store.Keys(s.ctx, s.prefix, "")), keys)
	s.that(s.get(s.prefix+"q/../c") == nil, "a missing key was read as another")
	s.equal(len(must(store.List(s.ctx, s.prefix+"/c"))), 0)
	s.status(store.Put(s.ctx, entry("a\nb", "")), 400)
	for _, key := range []string{"", ".", "..", "\xff"} {
		s.is(store.Put(s.ctx, entry(key, "")), konsul.ErrInvalid)
		s.is(errorOf(store.Get(s.ctx, key)), konsul.ErrInvalid)
		s.is(store.DeleteTree(s.ctx, key), konsul.ErrInvalid)
		s.is(errorOf(store.Txn(s.ctx, konsul.KVOp{Verb: "delete-tree", Key: key})), konsul.ErrInvalid)
		s.is(errorOf(store.WatchKey(key, konsul.WatchOptions{}).Next(s.ctx)), konsul.ErrInvalid)
		s.is(errorOf(s.admin.Lock(s.ctx, key, konsul.LockOptions{})), konsul.ErrInvalid)
	}
}

func uint64s(s *scenario) {
	c, key := s.proxied(konsul.Config{}), s.prefix+"k"
	const large = uint64(1<<53 + 1)
	for _, flags := range []uint64{math.MaxUint64, large} {
		check(c.KV.Put(s.ctx, konsul.KVEntry{Key: key, Flags: flags}))
		s.equal(s.get(key).Flags, flags)
		s.equal(must(c.KV.Txn(s.ctx, konsul.KVOp{Verb: "set", Key: key + "2", Flags: flags}))[0].Flags, flags)
	}
	s.equal(must(c.KV.CAS(s.ctx, konsul.KVEntry{Key: key, ModifyIndex: large})), false)
	s.equal(len(s.requests(fmt.Sprint("cas=", large))), 1)

	s.respond("GET", 1, 200, fmt.Sprintf(`[{"ModifyIndex":%d}]`, large), object{"X-Consul-Index": fmt.Sprint(large)})
	watch := c.KV.WatchKey(key, konsul.WatchOptions{Cursor: large - 1, Wait: 10 * time.Millisecond})
	event := must(watch.Next(s.ctx))
	s.equal([]uint64{event.Index, event.Value.ModifyIndex, watch.Cursor()}, []uint64{large, large, large})
	must(watch.Next(s.ctx))
	s.equal(len(s.requests(fmt.Sprint("index=", large))), 1)
}

func namespaces(s *scenario) {
	key, team := s.prefix+"k", s.client(konsul.Config{Namespace: addresses("SDK_NAMESPACE")[0]})
	s.put(key, "default")
	check(team.KV.Put(s.ctx, entry(key, "team")))
	s.equal(string(s.get(key).Value), "default")
	s.equal(string(must(team.WithDatacenter("dc1").KV.Get(s.ctx, key)).Value), "team")
	s.equal(string(must(team.WithNamespace("default").KV.Get(s.ctx, key)).Value), "default")
	s.status(errorOf(team.WithNamespace("missing").KV.Get(s.ctx, key)), 400)
	s.status(team.WithDatacenter("missing").KV.Put(s.ctx, entry(key, "")), 500)

	lock := must(team.Lock(s.ctx, s.prefix+"lock", konsul.LockOptions{}))
	must(lock.Txn(s.ctx, konsul.KVOp{Verb: "delete", Key: key}))
	s.that(must(team.KV.Get(s.ctx, key)) == nil && s.get(key) != nil, "the wrong key was deleted")
	s.that(s.get(s.prefix+"lock") == nil, "the lock is in the default namespace")
}

func catalog(s *scenario) {
	c, ctx, name := s.admin, s.ctx, "go catalog/é"
	check(c.Catalog.Register(ctx, api.RegisterRequest{Node: "go-external", Address: "192.0.2.1",
		Service: api.Service{Service: name, Port: 80, Tags: []string{"external"}}}))
	check(c.Agent.Register(ctx, konsul.ServiceDefinition{Name: name, Port: 81,
		Check: api.CheckDefinition{TTL: uint64(time.Minute)}}))
	s.equal(int(must(c.Agent.Services(ctx))[name].Port), 81)
	count := func(params ...konsul.Param) int { return len(must(c.Health.Service(ctx, name, params...))) }
	s.eventually("both instances", func() bool { return count() == 2 })
	s.equal(count(konsul.Passing()), 1)
	check(c.Agent.UpdateTTL(ctx, "service:"+name, "passing", "ok"))
	s.eventually("two healthy instances", func() bool { return count(konsul.Passing()) == 2 })
	s.equal(must(c.Catalog.Services(ctx))[name], []string{"external"})
	tagged := must(c.Catalog.Service(ctx, name, konsul.Tag("external")))
	s.equal([]int{len(tagged), int(tagged[0].ServicePort)}, []int{1, 80})
	nodes := must(c.Catalog.Nodes(ctx, konsul.Filter(`Node == "go-external"`)))
	s.equal([]any{len(nodes), nodes[0].Address}, []any{1, "192.0.2.1"})
	check(c.Catalog.Deregister(ctx, api.DeregisterRequest{Node: "go-external"}))
	check(c.Agent.Deregister(ctx, name))
	s.eventually("no instance", func() bool { return count() == 0 })

	id := must(c.Session.Create(ctx, api.SessionRequest{Name: "go", TTL: "30s", NodeChecks: []string{}}))
	info := must(c.Session.Info(ctx, id))
	s.equal([]any{info.Name, len(info.NodeChecks), must(c.Session.Renew(ctx, id)).TTL}, []any{"go", 0, "30s"})
	s.equal(s.sessions("go"), 1)
	check(c.Session.Destroy(ctx, id))
	s.that(must(c.Session.Info(ctx, id)) == nil && must(c.Session.Renew(ctx, id)) == nil, "the session exists")
}

func (s *scenario) sessions(name string) int {
	return len(slices.DeleteFunc(must(s.admin.Session.List(s.ctx)), func(e api.Session) bool { return e.Name != name }))
}
