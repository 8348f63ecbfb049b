// Counter increments a key with check-and-set, and sees the change through a watch.
// It takes its settings from CONSUL_HTTP_ADDR, CONSUL_HTTP_TOKEN and CONSUL_CACERT.
package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"strconv"

	konsul "konsul.io/sdk/go"
)

const key = "examples/go/counter"

func main() {
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) error {
	client, err := konsul.New(konsul.Config{})
	if err != nil {
		return err
	}
	defer client.Close()

	watch := client.KV.WatchKey(key, konsul.WatchOptions{})
	for stored := false; ; {
		event, err := watch.Next(ctx) // the current state, then each change
		if err != nil {
			return err
		}
		entry := *cmp.Or(event.Value, &konsul.KVEntry{Key: key, Value: []byte("0")})
		if stored {
			fmt.Printf("%s is %s at index %d\n", key, entry.Value, event.Index)
			return nil
		}
		count, err := strconv.Atoi(string(entry.Value))
		if err != nil {
			return err
		}
		entry.Value = []byte(strconv.Itoa(count + 1))
		// False means that another writer was first. After ErrOutcomeUnknown, trying again could
		// count twice.
		if stored, err = client.KV.CAS(ctx, entry); err != nil {
			return err
		}
	}
}
