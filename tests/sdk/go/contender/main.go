// Contender is the Go participant of test_shared_lock.py.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	konsul "konsul.io/sdk/go"
)

func main() {
	client, err := konsul.New(konsul.Config{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	for range 5 {
		lock, err := client.Lock(context.Background(), "shared/.lock", konsul.LockOptions{})
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println("enter go", lock.Token())
		time.Sleep(100 * time.Millisecond)
		fmt.Println("exit go")
		if err := lock.Unlock(context.Background()); err != nil {
			log.Fatal(err)
		}
		time.Sleep(100 * time.Millisecond)
	}
}
