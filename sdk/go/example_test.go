package konsul_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	konsul "konsul.io/sdk/go"
	"konsul.io/sdk/go/api"
)

var (
	client *konsul.Client
	ctx    = context.Background()
)

func ExampleNew() {
	client, err := konsul.New(konsul.Config{
		Addresses: []string{"https://10.0.0.1:8501", "https://10.0.0.2:8501"},
		TLS:       konsul.TLSConfig{ServerName: "server.dc1.consul"},
		Login: &konsul.Login{
			Method:      "kubernetes",
			BearerToken: konsul.BearerTokenFile("/var/run/secrets/kubernetes.io/serviceaccount/token"),
		},
		IgnoreEnvironment: true,
	})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	fmt.Println(client)
	// Output: konsul.Client["https://10.0.0.1:8501" "https://10.0.0.2:8501"]
}

func ExampleKV_Put() {
	switch err := client.KV.Put(ctx, konsul.KVEntry{Key: "app/color", Value: []byte("blue")}); {
	case errors.Is(err, konsul.ErrOutcomeUnknown):
		fmt.Println("the value may have been stored")
	case err != nil:
		fmt.Println("nothing was changed:", err)
	}
}

func ExampleHealth_WatchService() {
	watch := client.Health.WatchService("web", konsul.WatchOptions{}, konsul.Passing())
	for {
		event, err := watch.Next(ctx)
		if err != nil {
			log.Fatal(err)
		}
		for _, instance := range event.Value {
			fmt.Println(instance.Service.Address, instance.Service.Port)
		}
	}
}

func ExampleClient_Lock() {
	lock, err := client.Lock(ctx, "jobs/report/.lock", konsul.LockOptions{})
	if err != nil {
		log.Fatal(err)
	}
	defer lock.Unlock(ctx)
	// Work until lock.Context() ends, and send the token with every write to another system.
	fmt.Println("fencing token:", lock.Token())
}

func ExampleClient_JSON() {
	var policy api.AclPolicy
	request := konsul.Request{Path: "/v1/acl/policy/name/" + konsul.Escape("global-management")}
	if _, err := client.JSON(ctx, request, nil, &policy); err != nil {
		log.Fatal(err)
	}
	fmt.Println(policy.Rules)
}
