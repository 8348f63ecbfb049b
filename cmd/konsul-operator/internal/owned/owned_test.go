package owned

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
	konsul "konsul.io/sdk/go"
)

const token = "00000000-0000-4000-8000-00000000cafe"

// agent is a real server behind a proxy that fails all requests after a number of writes.
type agent struct {
	t              *testing.T
	address        string
	client         *konsul.Client
	writes, budget atomic.Int64
}

// startServer returns the address of a new server.
func startServer(t *testing.T, flags ...string) string {
	address := fmt.Sprintf("127.65.%d.%d", 1+rand.N(250), 1+rand.N(250))
	config := filepath.Join(t.TempDir(), "acl.hcl")
	must(t, os.WriteFile(config, fmt.Appendf(nil, "primary_datacenter = \"dc1\"\nacl {\nenabled = true\ntokens { initial_management = %q }\n}", token), 0o600))
	program := filepath.Join(cmp.Or(os.Getenv("KONSUL_BIN"), "../../../../build/dev/bin"), "konsul")
	args := append([]string{"agent", "-dev", "-bind", address, "-client", address, "-config-file", config}, flags...)
	process := exec.CommandContext(t.Context(), program, args...)
	must(t, process.Start())
	t.Cleanup(func() { _ = process.Wait() })
	return address
}

func startAgent(t *testing.T) *agent {
	address := startServer(t)
	a := &agent{t: t, address: address}
	a.budget.Store(-1)
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address + ":8500"})
	forward.ErrorLog = log.New(io.Discard, "", 0) // The server takes a moment to listen.
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		if a.budget.Load() == 0 {
			http.Error(w, "killed", http.StatusBadGateway)
			return
		}
		if r.Method != "GET" && !bytes.Contains(body, []byte("get-or-empty")) {
			a.writes.Add(1)
			a.budget.Add(-1)
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	var err error
	a.client, err = konsul.New(konsul.Config{Addresses: []string{proxy.URL}, Token: token, RetryFor: time.Nanosecond, IgnoreEnvironment: true})
	must(t, err)
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		request := konsul.Request{Method: "PUT", Path: "/v1/namespace", Body: []byte(`{"Name":"team"}`)}
		if _, err := a.client.Do(t.Context(), request); err == nil {
			return a
		} else if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (a *agent) apply(namespace string, claim Claim) error {
	claim.Owner = cmp.Or(claim.Owner, "k8s/test/Kind/name")
	plan, err := Prepare(a.t.Context(), a.client.WithNamespace(namespace), claim)
	if err != nil {
		return err
	}
	return plan.Apply()
}

func (a *agent) request(method, target, body string) string {
	a.t.Helper()
	parsed, err := url.Parse(target)
	must(a.t, err)
	response, err := a.client.Do(a.t.Context(), konsul.Request{Method: method, Path: parsed.Path, Query: parsed.Query(),
		Body: []byte(body), Accept: []int{http.StatusNotFound}})
	must(a.t, err)
	return string(response.Body)
}

var volatile = regexp.MustCompile(`"(Create|Modify)Index":\d+|"ID":"[-0-9a-f]{36}"|"Hash":"[^"]*"`)

// dump returns everything that an owner can write, without indexes and random IDs.
func (a *agent) dump() string {
	var all string
	for _, target := range []string{"/v1/kv/?recurse&ns=*", "/v1/acl/policies?ns=*", "/v1/config/",
		"/v1/health/service/web?ns=*", "/v1/browse/nodes?q=outside"} {
		all += a.request("GET", target, "") + "\n"
	}
	return volatile.ReplaceAllString(all, "")
}

func keys(t *testing.T, prefix string, count, size int) Set {
	values := map[string][]byte{}
	for i := range count {
		values[fmt.Sprint(prefix, i)] = bytes.Repeat([]byte{0xfb}, size)
	}
	set, err := Keys("default", values)
	must(t, err)
	return set
}

func web(t *testing.T, nodes ...string) Set {
	var list []Instance
	for i, node := range nodes {
		list = append(list, Instance{Node: node, NodeAddress: "192.0.2.1", ID: fmt.Sprint("Web/", i), Name: "web",
			Address: "192.0.2.2", Port: 80, Tags: []string{"a"}, Health: "passing"})
	}
	set, err := Instances(list)
	must(t, err)
	return set
}

func TestInterruptionAfterEachWrite(t *testing.T) {
	a := startAgent(t)
	sources := []v1alpha1.IntentionSource{{Name: "*", Action: "deny"}, {Name: "z", Action: "allow"}}
	for _, c := range []struct {
		name, namespace string
		first, second   Set
	}{
		{"keys", "team", keys(t, "a/", 70, 3), keys(t, "b/", 70, 0)},
		{"large key", "default", keys(t, "a/", 1, maxValue), keys(t, "b/", 1, maxTxnValue)},
		{"instances", "default", web(t, "Outside-1", "outside-1", "outside-2"), web(t, "outside-3", "Outside-1")},
		{"namespaced instances", "team", web(t, "outside-1"), web(t, "outside-2")},
		{"policy", "team", Policies(Policy{Name: "One"}), Policies(Policy{Name: "two", Rules: `key "a" { policy = "read" }`})},
		{"intentions", "default", Intentions("One", sources), Intentions("*", sources)},
	} {
		run := func(set Set) error { return a.apply(c.namespace, Claim{Set: set}) }
		empty := a.dump()
		must(t, run(c.first))
		must(t, run(c.second))
		final := a.dump()
		must(t, run(c.first.None()))
		if final == empty {
			t.Fatalf("%s: nothing was written", c.name)
		}
		// After the interruption, the next run either resumes or finds the resource deleted.
		for _, resume := range []bool{true, false} {
			for budget := int64(0); ; budget++ {
				a.budget.Store(budget)
				err := run(c.first)
				if err == nil {
					err = run(c.second)
				}
				if err == nil {
					err = run(c.first.None())
				}
				a.budget.Store(-1)
				if resume {
					must(t, run(c.second))
					before := a.writes.Load()
					must(t, run(c.second))
					if got := a.dump(); got != final || a.writes.Load() != before {
						t.Fatalf("%s, resumed after %d writes: %d needless writes, state %.2000s", c.name, budget, a.writes.Load()-before, got)
					}
				}
				must(t, run(c.first.None()))
				if got := a.dump(); got != empty {
					t.Fatalf("%s, deleted after %d writes: left %.2000s", c.name, budget, got)
				}
				if err == nil {
					break
				} else if budget > 50 {
					t.Fatal(err)
				}
			}
		}
	}
}

func TestNamespacedIntentionsSettle(t *testing.T) {
	a := startAgent(t)
	claim := Claim{Set: Intentions("db", []v1alpha1.IntentionSource{{Name: "a", Namespace: "default", Action: "deny"}})}
	for run, writes := range []bool{true, true, false} { // Create, compare, rest.
		before := a.writes.Load()
		must(t, a.apply("team", claim))
		if (a.writes.Load() > before) != writes {
			t.Errorf("run %d made %d writes", run, a.writes.Load()-before)
		}
	}
}

func TestRefusalLeavesNoRecordOrNode(t *testing.T) {
	a := startAgent(t)
	a.request("PUT", "/v1/acl/policy", `{"Name":"existing"}`)
	a.request("PUT", "/v1/namespace/team", `{"Name":"team","Quota":{"Keys":2}}`)
	badMeta, err := Instances([]Instance{{Node: "outside", NodeAddress: "a", ID: "web", Name: "web", Meta: map[string]string{"a b": ""}}})
	must(t, err)
	l7 := []v1alpha1.IntentionSource{{Name: "a", Permissions: []v1alpha1.IntentionPermission{
		{Action: "allow", HTTP: v1alpha1.HTTPMatch{PathExact: "/"}}}}}
	before := a.dump()
	for _, c := range []struct {
		namespace, reason, text string
		set                     Set
	}{
		{"default", Invalid, "Failed to parse", Policies(Policy{Name: "new", Rules: "key {"})},
		{"default", Invalid, "Failed to parse", Policies(Policy{Name: "existing", Rules: "key {"})},
		{"default", Invalid, "built in", Policies(Policy{Name: "Global-Management"})},
		{"team", Invalid, "built in", Policies(Policy{Name: "namespace-management"})},
		{"default", Invalid, "reserved", Policies(Policy{Name: "konsul-operator-agent"})},
		{"default", Rejected, "Meta", badMeta},
		{"default", Rejected, "protocol", Intentions("db", l7)},
		{"team", Rejected, "Quota exceeded", keys(t, "", 3, 1)},
		{"missing", Rejected, "does not exist", keys(t, "", 1, 1)},
	} {
		err := a.apply(c.namespace, Claim{Set: c.set, Adopt: true})
		if Reason(err) != c.reason || !strings.Contains(err.Error(), c.text) {
			t.Errorf("%s: got %q: %v", c.text, Reason(err), err)
		}
		if got := a.dump(); got != before {
			t.Fatalf("%s: left %s", c.text, got)
		}
	}
}

func TestConcurrentChangeIsNotOverwritten(t *testing.T) {
	a := startAgent(t)
	for _, set := range []Set{keys(t, "k", 1, 1), web(t, "outside"), Policies(Policy{Name: "p"}),
		Intentions("db", []v1alpha1.IntentionSource{{Name: "a", Action: "deny"}})} {
		plan, err := Prepare(t.Context(), a.client, Claim{Owner: "loser", Set: set})
		must(t, err)
		must(t, a.apply("default", Claim{Owner: "winner", Set: set}))
		before := a.dump()
		if err := plan.Apply(); !errors.Is(err, ErrStale) {
			t.Errorf("%s: got %v", set.kind, err)
		}
		// An owner whose name is a prefix of the winner's owns nothing.
		must(t, a.apply("default", Claim{Owner: "win", Set: set.None()}))
		if err := a.apply("default", Claim{Owner: "loser", Set: set, Adopt: true}); Reason(err) != Conflict || a.dump() != before {
			t.Errorf("%s: got %v", set.kind, err)
		}
	}
}

func TestNodesInUseAreKept(t *testing.T) {
	a := startAgent(t)
	set := web(t, "outside")
	must(t, a.apply("default", Claim{Set: set}))
	must(t, a.apply("team", Claim{Set: set}))
	must(t, a.apply("default", Claim{Set: set.None()}))
	if !strings.Contains(a.request("GET", "/v1/catalog/service/web?ns=team", ""), "outside") {
		t.Error("removed a node with an instance in another namespace")
	}
	// An agent takes the node's name.
	a.request("PUT", "/v1/catalog/register", `{"Node":"outside","Address":"192.0.2.9"}`)
	if err := a.apply("team", Claim{Set: set, Adopt: true}); Reason(err) != Conflict {
		t.Errorf("got %v", err)
	}
	must(t, a.apply("team", Claim{Set: set.None()}))
	if !strings.Contains(a.request("GET", "/v1/catalog/service/web?ns=team", ""), "192.0.2.9") {
		t.Error("changed an agent's node")
	}
}

func TestOnlyCreatedNodesWithoutSessionsAreRemoved(t *testing.T) {
	a := startAgent(t)
	a.request("PUT", "/v1/catalog/register", `{"Node":"foreign","Address":"a","NodeMeta":{"external-node":"true"}}`)
	set := web(t, "foreign", "locked", "unused")
	must(t, a.apply("default", Claim{Set: set}))
	a.request("PUT", "/v1/session/create?ns=team", `{"Node":"locked","NodeChecks":[]}`)
	must(t, a.apply("default", Claim{Set: set.None()}))
	nodes := a.request("GET", "/v1/catalog/nodes", "")
	if !strings.Contains(nodes, `"foreign"`) || !strings.Contains(nodes, `"locked"`) || strings.Contains(nodes, `"unused"`) {
		t.Errorf("got %s", nodes)
	}
}

func TestPrimary(t *testing.T) {
	a := startAgent(t)
	if got, err := Primary(t.Context(), a.client); got != "" || err != nil {
		t.Errorf("dc1: got %q, %v", got, err)
	}
	startServer(t, "-datacenter", "dc2", "-retry-join-wan", a.address)
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		if got, err := Primary(t.Context(), a.client.WithDatacenter("dc2")); got == "dc1" {
			return
		} else if time.Now().After(deadline) {
			t.Fatalf("dc2: got %q, %v", got, err)
		}
	}
}

func TestAdoptionKeepsUndeclaredFields(t *testing.T) {
	a := startAgent(t)
	a.request("PUT", "/v1/catalog/register?ns=team", `{"Node":"outside","Address":"a","NodeMeta":{"external-node":"true"},
		"Service":{"ID":"web/0","Service":"web","Port":1,"Meta":{"old":""},"Weights":{"Passing":7,"Warning":1}}}`)
	must(t, a.apply("team", Claim{Set: web(t, "outside"), Adopt: true}))
	if got := a.dump(); !strings.Contains(got, `"Meta":{},"Port":80,"Weights":{"Passing":7`) {
		t.Errorf("got %s", got)
	}
}

func TestLargeSets(t *testing.T) {
	a := startAgent(t)
	empty := a.dump()
	// More records than one page of a search, and more bytes than one response to a transaction.
	for _, set := range []Set{keys(t, "k", 1100, 1), keys(t, "k", 13, maxValue), web(t, strings.Fields(strings.Repeat("outside ", 200))...)} {
		owner := "k8s/" + strings.Repeat("n", 300)
		must(t, a.apply("default", Claim{Owner: owner, Set: set}))
		before := a.writes.Load()
		must(t, a.apply("default", Claim{Owner: owner, Set: set}))
		if a.writes.Load() != before {
			t.Error("rewrote equal objects")
		}
		must(t, a.apply("default", Claim{Owner: owner, Set: set.None()}))
		if got := a.dump(); got != empty {
			t.Fatalf("left %.2000s", got)
		}
	}
}
