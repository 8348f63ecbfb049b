// Worker registers itself as a service, waits to be elected, does three steps of work as the
// leader and resigns. Start several to see the handover.
// It takes its settings from CONSUL_HTTP_ADDR, CONSUL_HTTP_TOKEN and CONSUL_CACERT.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"time"

	konsul "konsul.io/sdk/go"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) error {
	client, err := konsul.New(konsul.Config{})
	if err != nil {
		return err
	}
	defer client.Close() // resigns and deregisters

	id := fmt.Sprint("worker-", os.Getpid())
	service := konsul.ServiceDefinition{Name: "worker", ID: id, Address: "127.0.0.1", Port: 8080}
	if _, err := client.Register(ctx, service, konsul.RegisterOptions{}); err != nil {
		return err
	}
	leadership, err := client.Campaign(ctx, "examples/go/leader", []byte(id), konsul.LockOptions{})
	if err != nil {
		return err
	}
	fmt.Printf("%s leads with fencing token %d\n", id, leadership.Token())

	for step := range 3 {
		select {
		case <-leadership.Context().Done():
			return leadership.Err()
		case <-time.After(300 * time.Millisecond):
		}
		// The servers apply this only while the worker leads.
		progress := konsul.KVOp{Verb: "set", Key: "examples/go/progress", Value: fmt.Append(nil, step)}
		if _, err := leadership.Txn(ctx, progress); err != nil {
			return err
		}
	}
	return nil
}
