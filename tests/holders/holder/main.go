// A lock holder that records when it acts, with the default options of Consul's Go client.
//
//	lock-holder lock KEY | semaphore PREFIX | job
//
// "job" takes no lock and acts until SIGTERM, as a child of `consul lock`. Each line on standard
// output has the seconds of CLOCK_MONOTONIC, and 1 for an action or 0 for the end of a tenure.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"time"

	"github.com/hashicorp/consul/api"
	"golang.org/x/sys/unix"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func record(acting int) {
	var now unix.Timespec
	check(unix.ClockGettime(unix.CLOCK_MONOTONIC, &now))
	fmt.Printf("%d.%09d %d\n", now.Sec, now.Nsec, acting)
}

func actUntil(lost <-chan struct{}) {
	defer record(0)
	for {
		select {
		case <-lost:
			return
		default:
			record(1)
			time.Sleep(50 * time.Millisecond)
		}
	}
}

func main() {
	log.SetFlags(log.Lmicroseconds)
	client, err := api.NewClient(api.DefaultConfig())
	check(err)
	var lost <-chan struct{}
	switch os.Args[1] {
	case "lock":
		lock, err := client.LockKey(os.Args[2])
		check(err)
		lost, err = lock.Lock(nil)
		check(err)
	case "semaphore":
		// With the retries of `consul lock -n`, it stops later than with the client's default of none.
		options := api.SemaphoreOptions{Prefix: os.Args[2], Limit: 1, MonitorRetries: 3, MonitorRetryTime: time.Second}
		semaphore, err := client.SemaphoreOpts(&options)
		check(err)
		lost, err = semaphore.Acquire(nil)
		check(err)
	case "job":
		terminated, stop := signal.NotifyContext(context.Background(), unix.SIGTERM)
		defer stop()
		lost = terminated.Done()
	default:
		log.Fatalf("unknown mode %q", os.Args[1])
	}
	log.Print("acquired")
	actUntil(lost)
	log.Print("lost")
}
