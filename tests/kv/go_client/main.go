// A user of etcd's own Go client, which prints what it sees. It runs until it is killed.
//
//	client ENDPOINTS watch KEY        prints each value of the key
//	client ENDPOINTS lock NAME TTL    prints "holds" when it has the lock, and "gave up" when its renewals stop
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

func main() {
	client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Args[1], ",")})
	check(err)
	if os.Args[2] == "watch" {
		watch(client, os.Args[3])
		return
	}
	ttl, err := strconv.Atoi(os.Args[4])
	check(err)
	lock(client, os.Args[3], ttl)
}

func watch(client *clientv3.Client, key string) {
	for response := range client.Watch(context.Background(), key, clientv3.WithCreatedNotify()) {
		if response.Created {
			fmt.Println("watches")
		}
		for _, event := range response.Events {
			fmt.Println(string(event.Kv.Value))
		}
	}
	fmt.Println("canceled")
}

func lock(client *clientv3.Client, name string, ttl int) {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(ttl))
	check(err)
	check(concurrency.NewMutex(session, name).Lock(context.Background()))
	fmt.Println("holds")
	<-session.Done()
	fmt.Println("gave up")
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
