// Package scenarios runs sdk/scenarios.json under tests/sdk/cluster.py.
package scenarios

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	konsul "konsul.io/sdk/go"
)

const patience = 60 * time.Second

var scenarios = map[string]func(*scenario){
	"kv": kv, "key-names": keyNames, "uint64": uint64s, "namespaces": namespaces, "catalog": catalog,
	"configuration": configuration, "tls": verifyTLS, "errors": typedErrors, "login": login,
	"failover-writes": failoverWrites, "safe-retries": safeRetries, "no-unsafe-retry": noUnsafeRetry,
	"exactly-once":   exactlyOnce,
	"watch-failover": watchFailover, "watch-cursor": watchCursor, "watch-limits": watchLimits,
	"lock-exclusion": lockExclusion, "lock-unknown-outcome": lockUnknownOutcome, "lock-loss": lockLoss,
	"replayed-lock": replayedLock, "watch-outage": watchOutage,
	"election": election, "registration": registration,
}

func TestScenarios(t *testing.T) {
	if os.Getenv("SDK_CONTROL") == "" {
		t.Fatal("run this test under tests/sdk/cluster.py")
	}
	var list []struct{ ID string }
	check(json.Unmarshal(must(os.ReadFile(os.Getenv("SDK_SCENARIOS"))), &list))
	if len(list) != len(scenarios) {
		t.Errorf("%d scenarios are listed, %d implemented", len(list), len(scenarios))
	}
	for _, each := range list {
		t.Run(each.ID, func(t *testing.T) {
			if scenarios[each.ID] == nil {
				t.Fatal("not implemented")
			}
			ctx, cancel := context.WithTimeout(context.Background(), 2*patience)
			defer cancel()
			s := &scenario{T: t, ctx: ctx, prefix: "go/" + each.ID + "/"}
			t.Cleanup(s.checkGoroutines)
			s.control("reset", nil)
			s.admin = s.client(konsul.Config{})
			check(s.admin.KV.DeleteTree(ctx, s.prefix))
			scenarios[each.ID](s)
		})
	}
}

type scenario struct {
	*testing.T
	ctx    context.Context
	prefix string
	admin  *konsul.Client // configured by the environment
}

type object = map[string]any

type controlResponse struct {
	Agent                 int
	Secret, Accessor, JWT string
	Requests              []loggedRequest
}

type loggedRequest struct {
	Agent          int
	Request, Token string
}

func (s *scenario) control(name string, arguments object) (result controlResponse) {
	s.Helper()
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	response := must(client.Post(os.Getenv("SDK_CONTROL")+"/"+name, "application/json",
		bytes.NewReader(must(json.Marshal(arguments)))))
	defer response.Body.Close()
	if body := must(io.ReadAll(response.Body)); json.Unmarshal(body, &result) != nil {
		s.Fatalf("%s", body)
	}
	return result
}

func (s *scenario) requests(match string) []loggedRequest {
	return s.control("requests", object{"match": match}).Requests
}

// respond makes the proxies answer the next count matching requests themselves.
func (s *scenario) respond(match string, count, status int, body string, headers object) {
	if headers == nil {
		headers = object{}
	}
	s.control("fault", object{"action": "respond", "match": match, "count": count, "status": status,
		"body": body, "headers": headers})
}

func addresses(variable string) []string { return strings.Split(os.Getenv(variable), ",") }

func (s *scenario) client(config konsul.Config) *konsul.Client {
	c := must(konsul.New(config))
	s.Cleanup(func() { s.equal(c.Close(), nil) })
	return c
}

// proxied returns a client of the fault proxies.
func (s *scenario) proxied(config konsul.Config) *konsul.Client {
	config.Addresses = addresses("SDK_PROXY_ADDRS")
	return s.client(config)
}

// atLeader returns a client whose first agent is the leader.
func (s *scenario) atLeader() *konsul.Client {
	all, leader := addresses("CONSUL_HTTP_ADDR"), s.control("leader", nil).Agent
	return s.client(konsul.Config{Addresses: append(all[leader:], all[:leader]...)})
}

// put writes through a failover.
func (s *scenario) put(key, value string) {
	s.eventually("a write", func() bool { return s.admin.KV.Put(s.ctx, entry(key, value)) == nil })
}

func (s *scenario) get(key string) *konsul.KVEntry { return must(s.admin.KV.Get(s.ctx, key)) }

func (s *scenario) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(s.ctx, d)
	s.Cleanup(cancel)
	return ctx
}

func (s *scenario) equal(got, want any) {
	s.Helper()
	if !reflect.DeepEqual(got, want) {
		s.Errorf("got %#v (%[1]v), want %#v", got, want)
	}
}

func (s *scenario) that(condition bool, format string, args ...any) {
	s.Helper()
	if !condition {
		s.Errorf(format, args...)
	}
}

func (s *scenario) is(err, want error) {
	s.Helper()
	s.that(errors.Is(err, want), "got error %v, want %v", err, want)
}

func (s *scenario) status(err error, want int) {
	s.Helper()
	var e *konsul.APIError
	s.that(errors.As(err, &e) && e.Status == want, "got error %v, want status %d", err, want)
}

func (s *scenario) eventually(what string, condition func() bool) {
	s.Helper()
	for end := time.Now().Add(patience); !condition(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			s.Fatalf("timed out waiting for %s", what)
		}
	}
}

// checkGoroutines runs after every client has been closed.
func (s *scenario) checkGoroutines() {
	buffer := make([]byte, 1<<20)
	for end := time.Now().Add(10 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		stacks := string(buffer[:runtime.Stack(buffer, true)])
		if !strings.Contains(stacks, "konsul.io/sdk/go.") && !strings.Contains(stacks, "net/http.") {
			return
		}
		if time.Now().After(end) {
			s.Fatalf("goroutines leaked:\n%s", stacks)
		}
	}
}

func entry(key string, value any) konsul.KVEntry {
	return konsul.KVEntry{Key: key, Value: []byte(fmt.Sprint(value))}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func errorOf[T any](_ T, err error) error { return err }

// background runs a function, and returns another that waits for its results.
func background[T any](run func() (T, error)) func() (T, error) {
	var value T
	done := make(chan error, 1)
	go func() {
		var err error
		value, err = run()
		done <- err
	}()
	return func() (T, error) {
		err := <-done
		return value, err
	}
}
