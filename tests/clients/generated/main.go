// Runs one step of test_generated_clients.py with the generated package api, like main.py.
//
//	main STEP [FILE]
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"reflect"
	"strings"
	"time"

	"konsul.io/tests/generated/api"
)

const (
	key    = "app/a b/ü?#%2F"
	binary = "application/octet-stream"
)

var (
	ctx     = context.Background()
	content = []byte("\x00\xff\n")
	url     = "http://" + os.Getenv("CONSUL_HTTP_ADDR")
	token   = os.Getenv("CONSUL_HTTP_TOKEN")
	client  = must(api.NewClientWithResponses(url, api.WithRequestEditorFn(authorize)))
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func authorize(_ context.Context, request *http.Request) error {
	request.Header.Set("X-Consul-Token", token)
	return nil
}

func put() any {
	params := &api.KvPutParams{Flags: new(uint64(math.MaxUint64)), Cas: new(uint64(0))}
	create := func() *bool {
		return must(client.KvPutWithBodyWithResponse(ctx, key, params, binary, bytes.NewReader(content))).JSON200
	}
	first, second := create(), create()
	entry := must(must(client.KvGetWithResponse(ctx, key, nil)).JSON200.AsKvGet200JSONResponseBody0())[0]
	missing := must(client.KvGetWithResponse(ctx, "app/none", nil))
	return []any{first, second, entry.Key, entry.Value, missing.StatusCode()}
}

func transact() any {
	body := []api.TxnOp{{KV: &api.KvOp{Verb: "cas", Key: "app/txn", Value: &content, Index: new(uint64(0))}}, {}, {}}
	node, disk := allocate(&body[1].Node), allocate(&body[2].Check)
	node.Verb, node.Node = "set", api.Node{Node: new("db1"), Address: new("127.0.0.1")}
	disk.Verb, disk.Check = "set", api.Check{Node: new("db1"), Name: new("disk"), Status: new("warning")}
	results := *must(client.TxnWithResponse(ctx, nil, body)).JSON200.Results
	conflict := (*must(client.TxnWithResponse(ctx, nil, body)).JSON409.Errors)[0]
	return []any{results[0].KV.ModifyIndex, results[0].KV.Value, results[2].Check.Status, conflict.OpIndex}
}

// allocate sets a pointer to an anonymous struct.
func allocate[T any](field **T) *T {
	*field = new(T)
	return *field
}

func fire() any {
	deploy := must(client.EventFireWithBodyWithResponse(ctx, "deploy", nil, binary, bytes.NewReader(content)))
	empty := must(client.EventFireWithBodyWithResponse(ctx, "empty", nil, binary, nil))
	return []any{deploy.JSON200.ID, empty.JSON200.Payload}
}

func save() any {
	archive := must(client.SnapshotSaveWithResponse(ctx, nil)).Body
	check(os.WriteFile(os.Args[2], archive, 0o600))
	return len(archive)
}

func restore() any {
	archive := must(os.Open(os.Args[2]))
	return must(client.SnapshotRestoreWithBodyWithResponse(ctx, nil, "application/x-gzip", archive)).StatusCode()
}

func register() any {
	upstreams := []api.UpstreamDefinition{{DestinationName: "db", LocalBindPort: new(9191)}}
	return must(client.AgentServiceRegisterWithResponse(ctx, nil, api.ServiceDefinition{
		Name:  "web",
		Ports: &[]api.NamedPort{{Name: "http", Port: 8080, Default: new(true)}},
		Check: &api.CheckDefinition{
			CheckID: new("self"), HTTP: new(url + "/v1/agent/self"), Interval: new(uint64(time.Second)),
			Header: &map[string][]string{"X-Consul-Token": {token}},
		},
		Connect: &api.ConnectDefinition{SidecarService: &api.SidecarDefinition{
			Check: &api.CheckDefinition{TTL: new(uint64(10 * time.Minute))},
			Proxy: &api.ProxyDefinition{Upstreams: &upstreams},
		}},
	})).StatusCode()
}

func discover() any {
	var ids []*string
	for _, entry := range *must(client.HealthConnectWithResponse(ctx, "web", nil)).JSON200 {
		ids = append(ids, entry.Service.ID)
	}
	return ids
}

// recorded is an HTTP client that returns one response to every request.
type recorded struct {
	Step, Status int
	Type, Body   string
}

func (r recorded) Do(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: r.Status, Header: http.Header{"Content-Type": {r.Type}},
		Body: io.NopCloser(strings.NewReader(r.Body))}, nil
}

// parse returns the operations that are missing, and the responses that cannot be parsed.
func parse() any {
	var operations map[string][]recorded
	check(json.Unmarshal(must(os.ReadFile(os.Args[2])), &operations))
	problems := []string{}
	for operation, responses := range operations {
		name := strings.ToUpper(operation[:1]) + operation[1:]
		method, found := reflect.TypeOf(client).MethodByName(name + "WithBodyWithResponse")
		if !found {
			method, found = reflect.TypeOf(client).MethodByName(name + "WithResponse")
		}
		if !found {
			problems = append(problems, operation+" is missing")
			continue
		}
		for _, each := range responses {
			replaying := must(api.NewClientWithResponses(url, api.WithHTTPClient(each)))
			args := []reflect.Value{reflect.ValueOf(replaying), reflect.ValueOf(ctx)}
			for len(args) < method.Type.NumIn()-1 {
				args = append(args, reflect.Zero(method.Type.In(len(args))))
			}
			if err := method.Func.Call(args)[1]; !err.IsNil() {
				problems = append(problems, fmt.Sprintf("%s, step %d: %v", operation, each.Step, err))
			}
		}
	}
	return problems
}

func main() {
	steps := map[string]func() any{"put": put, "transact": transact, "fire": fire, "save": save,
		"restore": restore, "register": register, "discover": discover, "parse": parse}
	check(json.NewEncoder(os.Stdout).Encode(steps[os.Args[1]]()))
}
