// Uses two namespaces with Consul's Go client. The agent's address is in CONSUL_HTTP_ADDR.
package main

import (
	"fmt"
	"log"
	"reflect"

	"github.com/hashicorp/consul/api"
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func must2[T, M any](value T, _ M, err error) T {
	return must(value, err)
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func expect(what string, got, want any) {
	if !reflect.DeepEqual(got, want) {
		log.Panicf("%s: got %v, want %v", what, got, want)
	}
	fmt.Println("ok", what)
}

func main() {
	root := must(api.NewClient(api.DefaultConfig()))
	clients := map[string]*api.Client{}
	for _, name := range []string{"a", "b"} {
		must2(root.Namespaces().Create(&api.Namespace{Name: name}, nil))
		config := api.DefaultConfig()
		config.Namespace = name
		client := must(api.NewClient(config))
		clients[name] = client
		must(client.KV().Put(&api.KVPair{Key: "k", Value: []byte(name)}, nil))
		check(client.Agent().ServiceRegister(&api.AgentServiceRegistration{
			Name: "web", Tags: []string{name}, Check: &api.AgentServiceCheck{TTL: "1h"}}))
		check(client.Agent().UpdateTTL("service:web", "", api.HealthPassing))
		// Both namespaces hold a lock of the same name.
		held := must(must(client.LockOpts(&api.LockOptions{Key: "lock", LockTryOnce: true})).Lock(nil))
		expect("lock", held != nil, true)
	}
	for name, client := range clients {
		pair := must2(client.KV().Get("k", nil))
		expect("key", []string{string(pair.Value), pair.Namespace}, []string{name, name})
		sessions := must2(client.Session().List(nil))
		expect("sessions", []any{len(sessions), sessions[0].Namespace}, []any{1, name})
		expect("local service", must(client.Agent().Services())["web"].Namespace, name)
		expect("local check", must(client.Agent().Checks())["service:web"].Namespace, name)
		entries := must2(client.Health().Service("web", "", true, nil))
		expect("health", []any{len(entries), entries[0].Service.Tags[0], entries[0].Service.Namespace}, []any{1, name, name})
		expect("catalog", must2(client.Catalog().Service("web", "", nil))[0].Namespace, name)
		_, result, _, err := root.Txn().Txn(api.TxnOps{{KV: &api.KVTxnOp{Verb: api.KVGet, Key: "k", Namespace: name}}}, nil)
		check(err)
		expect("transaction", string(result.Results[0].KV.Value), name)
	}
	all := &api.QueryOptions{Namespace: "*"}
	expect("all local services", len(must(root.Agent().ServicesWithFilterOpts("", all))), 2)
	check(root.Agent().ServiceDeregisterOpts("web", &api.QueryOptions{Namespace: "a"}))
	expect("all instances", len(must2(root.Health().Service("web", "", false, all))), 1)
	expect("default keys", len(must2(root.KV().List("", nil))), 0)
	expect("default services", len(must(root.Agent().Services())), 0)
}
