package scenarios

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	konsul "konsul.io/sdk/go"
	"konsul.io/sdk/go/api"
)

func configuration(s *scenario) {
	key, token, ca := s.prefix+"k", os.Getenv("CONSUL_HTTP_TOKEN"), os.Getenv("CONSUL_CACERT")
	put := func(config konsul.Config) error { return s.client(config).KV.Put(s.ctx, entry(key, "")) }
	s.equal(put(konsul.Config{}), nil)
	s.is(put(konsul.Config{Token: "unknown"}), konsul.ErrPermissionDenied)
	s.is(put(konsul.Config{IgnoreEnvironment: true, Addresses: addresses("SDK_HTTP_ADDRS")}), konsul.ErrPermissionDenied)

	host := strings.TrimSuffix(strings.TrimPrefix(addresses("SDK_HTTP_ADDRS")[0], "http://"), ":8500")
	for _, address := range []string{host, "http://" + host + "/"} {
		s.equal(put(konsul.Config{Addresses: []string{address}, RetryFor: 1}), nil)
	}
	err := put(konsul.Config{Addresses: []string{host}, TLS: konsul.TLSConfig{CAFile: ca}, RetryFor: 1})
	s.that(strings.Contains(fmt.Sprint(err), "https://"+host+":8500"), "got %v", err)

	response := must(s.admin.Do(s.ctx, konsul.Request{Path: "/v1/status/leader"}))
	s.respond("", 1, 400, "bad token "+token, nil)
	failure := errorOf(s.proxied(konsul.Config{}).KV.Get(s.ctx, key))
	s.status(failure, 400)
	for _, value := range []any{s.admin, *s.admin, konsul.Config{Token: token}, response, failure} {
		text := fmt.Sprintf("%v %+[1]v %#[1]v", value)
		s.that(!strings.Contains(text, token), "the token is printed in %s", text)
	}

	for _, config := range []konsul.Config{
		{Addresses: []string{""}}, {Addresses: []string{"ftp://127.0.0.1"}}, {Addresses: []string{"127.0.0.1:x"}},
		{Addresses: []string{"user:secret@127.0.0.1"}}, {Token: "a\nb"}, {Timeout: -1}, {Login: &konsul.Login{}},
		{TLS: konsul.TLSConfig{CAFile: ca + ".missing"}}, {TLS: konsul.TLSConfig{CAPEM: []byte("x")}},
		{TLS: konsul.TLSConfig{CertFile: ca}},
	} {
		s.is(errorOf(konsul.New(config)), konsul.ErrInvalid)
	}

	// As written on Windows, and in a directory that also holds other files.
	directory := s.TempDir()
	check(os.WriteFile(filepath.Join(directory, "token"), []byte("\ufeff"+token+"\r\n"), 0o600))
	pem := strings.ReplaceAll(string(must(os.ReadFile(ca))), "\n", "\r\n")
	check(os.WriteFile(filepath.Join(directory, "ca.pem"), []byte("\ufeff"+pem), 0o600))
	s.Setenv("KONSUL_HTTP_ADDR", strings.NewReplacer("https://", "", ",", ", ").Replace(os.Getenv("CONSUL_HTTP_ADDR")))
	s.Setenv("CONSUL_HTTP_ADDR", os.Getenv("SDK_DEAD_ADDR"))
	s.Setenv("CONSUL_HTTP_SSL", "true")
	s.Setenv("CONSUL_HTTP_AUTH", "user:password")
	s.Setenv("CONSUL_HTTP_TOKEN", "")
	s.Setenv("CONSUL_HTTP_TOKEN_FILE", filepath.Join(directory, "token"))
	s.Setenv("CONSUL_CACERT", "")
	s.Setenv("CONSUL_CAPATH", directory)
	s.equal(put(konsul.Config{}), nil)
	check(os.WriteFile(filepath.Join(directory, "token"), []byte("\n"), 0o600))
	s.is(errorOf(konsul.New(konsul.Config{})), konsul.ErrInvalid)
	s.Setenv("CONSUL_HTTP_TOKEN", token)
	s.Setenv("CONSUL_HTTP_SSL_VERIFY", "maybe")
	s.is(errorOf(konsul.New(konsul.Config{})), konsul.ErrInvalid)
}

func verifyTLS(s *scenario) {
	get := func(addresses []string, settings konsul.TLSConfig) error {
		c := s.client(konsul.Config{Addresses: addresses, TLS: settings, RetryFor: time.Millisecond})
		return errorOf(c.KV.Get(s.ctx, s.prefix))
	}
	other := os.Getenv("SDK_OTHER_CA")
	for _, settings := range []konsul.TLSConfig{{CAFile: other}, {ServerName: "other.example"}} {
		err := errorOf(s.client(konsul.Config{TLS: settings, RetryFor: time.Hour}).Lock(s.ctx, s.prefix, konsul.LockOptions{}))
		s.that(errors.As(err, new(*tls.CertificateVerificationError)), "got %v", err)
	}
	s.equal(get(nil, konsul.TLSConfig{ServerName: os.Getenv("SDK_SERVER_NAME")}), nil)
	s.equal(get(nil, konsul.TLSConfig{CAFile: other, InsecureSkipVerify: true}), nil)
	bare := strings.TrimPrefix(addresses("CONSUL_HTTP_ADDR")[0], "https://")
	s.equal(get([]string{bare}, konsul.TLSConfig{CAFile: os.Getenv("CONSUL_CACERT")}), nil)

	mutual, cert, key := addresses("SDK_MTLS_ADDR"), os.Getenv("SDK_CLIENT_CERT"), os.Getenv("SDK_CLIENT_KEY")
	s.is(get(mutual, konsul.TLSConfig{}), konsul.ErrUnavailable)
	s.equal(get(mutual, konsul.TLSConfig{CertFile: cert, KeyFile: key}), nil)
	s.equal(get(mutual, konsul.TLSConfig{CertPEM: must(os.ReadFile(cert)), KeyPEM: must(os.ReadFile(key)),
		CAPEM: must(os.ReadFile(os.Getenv("CONSUL_CACERT")))}), nil)
}

func typedErrors(s *scenario) {
	key := s.prefix + "k"
	reader := s.proxied(konsul.Config{Token: s.control("token", object{"rules": `key_prefix "" { policy = "read" }`}).Secret})
	s.is(reader.KV.Put(s.ctx, entry(key, "")), konsul.ErrPermissionDenied)
	s.equal(len(s.requests("PUT")), 1)

	for _, status := range []int{301, 307} {
		s.respond(key, 1, status, "", object{"Location": addresses("SDK_PROXY_ADDRS")[1] + "/v1/kv/elsewhere"})
		s.status(errorOf(reader.KV.Get(s.ctx, key)), status)
	}
	s.equal(len(s.requests("elsewhere")), 0)
	s.respond(key, 1, 404, "no such page", nil)
	s.status(errorOf(reader.KV.Get(s.ctx, key)), 404)
	s.is(errorOf(reader.Do(s.ctx, konsul.Request{Path: "v1/status/leader"})), konsul.ErrInvalid)

	dead := s.client(konsul.Config{Addresses: addresses("SDK_DEAD_ADDR"), RetryFor: 300 * time.Millisecond})
	err := dead.KV.Put(s.ctx, entry(key, ""))
	s.that(errors.Is(err, konsul.ErrUnavailable) && !errors.Is(err, konsul.ErrOutcomeUnknown), "got %v", err)
	check(reader.Close())
	s.is(errorOf(reader.KV.Get(s.ctx, key)), konsul.ErrClosed)
	s.is(errorOf(reader.Lock(s.ctx, key, konsul.LockOptions{})), konsul.ErrClosed)
}

func failoverWrites(s *scenario) {
	c := s.atLeader()
	var acknowledged sync.Map
	var count, unknown atomic.Int64
	var stop atomic.Bool
	var writers sync.WaitGroup
	for writer := range 3 {
		writers.Add(1)
		go func() {
			defer writers.Done()
			for i := 0; !stop.Load(); i++ {
				key := fmt.Sprintf("%s%d/%d", s.prefix, writer, i)
				if err := c.KV.Put(s.ctx, entry(key, key)); err == nil {
					acknowledged.Store(key, true)
					count.Add(1)
				} else {
					s.is(err, konsul.ErrOutcomeUnknown)
					unknown.Add(1)
				}
				time.Sleep(2 * time.Millisecond)
			}
		}()
	}
	s.eventually("writes", func() bool { return count.Load() > 20 })
	s.control("kill-leader", nil)
	before := count.Load()
	s.eventually("writes after the kill", func() bool { return count.Load() > before+20 })
	stop.Store(true)
	writers.Wait()
	for _, stored := range must(c.KV.List(s.ctx, s.prefix)) {
		s.equal(string(stored.Value), stored.Key)
		acknowledged.Delete(stored.Key)
	}
	acknowledged.Range(func(key, _ any) bool { s.Errorf("%s was lost", key); return true })
	s.Logf("%d writes acknowledged, %d with an unknown outcome", count.Load(), unknown.Load())
}

func safeRetries(s *scenario) {
	key := s.prefix + "k"
	all := append(addresses("SDK_DEAD_ADDR"), addresses("SDK_PROXY_ADDRS")...)
	c := s.client(konsul.Config{Addresses: all})
	s.respond("PUT", 1, 429, "overload", nil)
	s.respond("PUT", 1, 500, "No cluster leader", nil)
	s.respond("PUT", 1, 503, "Too many connections", object{"Retry-After": "1"})
	started := time.Now()
	check(c.KV.Put(s.ctx, entry(key, "once")))
	s.that(time.Since(started) >= time.Second, "Retry-After was ignored")
	s.equal(len(s.requests("PUT")), 4)

	c = s.proxied(konsul.Config{Timeout: time.Second})
	s.control("fault", object{"action": "drop", "count": 1})
	s.control("fault", object{"action": "hang", "count": 1})
	s.equal(string(must(c.KV.Get(s.ctx, key)).Value), "once")
	s.control("fault", object{"action": "drop", "count": 1})
	s.equal(string(must(c.KV.Txn(s.ctx, konsul.KVOp{Verb: "get", Key: key}))[0].Value), "once")
}

func exactlyOnce(s *scenario) {
	c := s.proxied(konsul.Config{ExactlyOnce: true})
	s.control("fault", object{"action": "drop", "match": "PUT", "count": 2})
	s.equal(must(c.KV.CAS(s.ctx, entry(s.prefix, "first"))), true)
	s.equal(len(s.requests("PUT")), 3)
	s.equal(must(c.KV.CAS(s.ctx, entry(s.prefix, "second"))), false)
}

func noUnsafeRetry(s *scenario) {
	c := s.proxied(konsul.Config{})
	writes := map[string]func(context.Context, string) error{
		"put":    func(ctx context.Context, key string) error { return c.KV.Put(ctx, entry(key, "")) },
		"cas":    func(ctx context.Context, key string) error { return errorOf(c.KV.CAS(ctx, entry(key, ""))) },
		"delete": c.KV.Delete,
		"txn": func(ctx context.Context, key string) error {
			return errorOf(c.KV.Txn(ctx, konsul.KVOp{Verb: "set", Key: key}))
		},
		"session": func(ctx context.Context, _ string) error { // without a TTL, a duplicate would never expire
			return errorOf(c.Session.Create(ctx, api.SessionRequest{}))
		},
	}
	for name, write := range writes {
		for _, action := range []string{"drop", "respond", "hang"} {
			must(c.KV.Get(s.ctx, s.prefix)) // so that the write reuses a connection
			before, key := len(s.requests("")), s.prefix+name+action
			s.control("fault", object{"action": action, "count": 1, "body": "leadership lost"})
			ctx, cancel := context.WithCancel(s.ctx)
			result := background(func() (any, error) { return nil, write(ctx, key) })
			if action == "hang" {
				s.eventually("the write", func() bool { return len(s.requests("")) > before })
				cancel()
			}
			s.is(errorOf(result()), konsul.ErrOutcomeUnknown)
			cancel()
			s.equal(len(s.requests("")), before+1)
		}
	}
	s.that(s.get(s.prefix+"putdrop") != nil && s.get(s.prefix+"casdrop") != nil, "the writes were not applied")

	s.respond("PUT", 1, 500, "The DR primary lost its lease during the write, which may or may not survive", nil)
	s.is(writes["put"](s.ctx, s.prefix), konsul.ErrOutcomeUnknown)
	s.respond("PUT", 1, 429, "server n1: unread responses exceed the memory limit of this connection", nil)
	s.is(writes["put"](s.ctx, s.prefix), konsul.ErrOutcomeUnknown)
	s.respond("PUT", 1, 500, "The DR primary has no lease: it reaches neither", nil)
	s.status(writes["put"](s.ctx, s.prefix), 500)
}

func login(s *scenario) {
	key, method, file := s.prefix+"k", os.Getenv("SDK_AUTH_METHOD"), filepath.Join(s.TempDir(), "jwt")
	var reads atomic.Int64
	settings := konsul.Login{Method: method, BearerToken: func(ctx context.Context) (string, error) {
		reads.Add(1)
		return konsul.BearerTokenFile(file)(ctx)
	}}
	c := s.proxied(konsul.Config{Login: &settings})
	idle := s.client(konsul.Config{Login: &konsul.Login{Method: method,
		BearerToken: konsul.BearerTokenFile(os.Getenv("SDK_BEARER_FILE"))}})
	lock, locked := must(idle.Lock(s.ctx, s.prefix+"lock", konsul.LockOptions{TTL: time.Minute})), time.Now()
	s.is(c.KV.Put(s.ctx, entry(key, "")), os.ErrNotExist)
	check(os.WriteFile(file, []byte("a.b.c"), 0o600))
	s.is(c.KV.Put(s.ctx, entry(key, "")), konsul.ErrPermissionDenied)
	check(os.WriteFile(file, []byte("\ufeff"+s.control("jwt", nil).JWT+"\r\n"), 0o600))

	s.control("reset", nil)
	reads.Store(0)
	var results []func() (*konsul.KVEntry, error)
	for range 8 {
		results = append(results, background(func() (*konsul.KVEntry, error) { return c.KV.Get(s.ctx, key) }))
	}
	for _, result := range results {
		must(result())
	}
	s.equal(reads.Load(), int64(1))

	// Tokens live for 3 s. Each write is sent once, so none had an expired token.
	lastToken := func() string { all := s.requests(key); return all[len(all)-1].Token }
	first, writes := lastToken(), 0
	for started := time.Now(); time.Since(started) < 3500*time.Millisecond; time.Sleep(50 * time.Millisecond) {
		check(c.KV.Put(s.ctx, entry(key, "")))
		writes++
	}
	s.equal(len(s.requests("PUT")), writes)
	s.that(lastToken() != first, "the token was not replaced")

	// A dropped login is repeated, and does not make the outcome of the write unknown.
	revoked := s.client(konsul.Config{Token: lastToken()})
	_, _ = revoked.Do(s.ctx, konsul.Request{Method: "POST", Path: "/v1/acl/logout"})
	s.eventually("the revocation", func() bool { return errorOf(revoked.KV.Get(s.ctx, key)) != nil })
	s.control("fault", object{"action": "drop", "match": "/v1/acl/login", "count": 1})
	check(c.KV.Put(s.ctx, entry(key, "")))
	s.equal(int64(len(s.requests("/v1/acl/login"))), reads.Load())
	s.respond(key, 2, 403, "ACL not found", nil)
	s.is(c.KV.Put(s.ctx, entry(key, "")), konsul.ErrPermissionDenied)

	// The agent syncs a registration with its token, so a new token must be registered.
	service := konsul.ServiceDefinition{Name: "go-login", Address: "192.0.2.1"}
	must(c.Register(s.ctx, service, konsul.RegisterOptions{TTL: 2 * time.Second}))
	s.eventually("a registration with a new token", func() bool {
		all := s.requests("service/register")
		return all[0].Token != all[len(all)-1].Token
	})
	check(c.Close())
	logouts := s.requests("POST /v1/acl/logout")
	s.equal(len(logouts), 1)
	deregistrations := s.requests("service/deregister")
	s.equal(logouts[0].Token, deregistrations[len(deregistrations)-1].Token)
	s.eventually("the deregistration", func() bool { return len(must(s.admin.Health.Service(s.ctx, service.Name))) == 0 })

	// The blocking query of the lock has outlasted two tokens.
	time.Sleep(time.Until(locked.Add(8 * time.Second)))
	s.equal(lock.Err(), nil)
}
