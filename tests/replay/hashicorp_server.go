// A server that runs hashicorp/raft and nothing else. record_hashicorp.py starts it.
//
// It writes each line of its log twice: as text to the standard error, and as JSON to the standard output.
package main

import (
	"encoding/json"
	"flag"
	"io"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb"
)

// noState is a state machine that ignores all commands.
type noState struct{}

func (noState) Apply(*raft.Log) interface{}         { return nil }
func (noState) Snapshot() (raft.FSMSnapshot, error) { return nil, raft.ErrNothingNewToSnapshot }
func (noState) Restore(io.ReadCloser) error         { return nil }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	name := flag.String("name", "", "this server's id")
	host := flag.String("host", "", "the address that it listens on")
	voters := flag.String("voters", "", "all servers, as id=address,id=address")
	flag.Parse()

	logger := hclog.NewInterceptLogger(&hclog.LoggerOptions{Name: "raft", Level: hclog.Debug, Output: os.Stderr})
	logger.RegisterSink(hclog.NewSinkAdapter(&hclog.LoggerOptions{Level: hclog.Debug, Output: os.Stdout, JSONFormat: true}))
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(*name)
	config.Logger = logger

	store := must(boltdb.NewBoltStore(*name + ".db"))
	snapshots := raft.NewInmemSnapshotStore()
	transport := must(raft.NewTCPTransportWithLogger(*host+":8300", nil, 3, 10*time.Second, logger))
	if !must(raft.HasExistingState(store, store, snapshots)) {
		var members raft.Configuration
		for _, voter := range strings.Split(*voters, ",") {
			id, address, _ := strings.Cut(voter, "=")
			members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(address)})
		}
		must(0, raft.BootstrapCluster(config, store, store, snapshots, transport, members))
	}
	server := must(raft.NewRaft(config, noState{}, store, store, snapshots, transport))

	// Nomad reports the same numbers at the same place.
	http.HandleFunc("/v1/agent/self", func(reply http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(reply).Encode(map[string]any{"stats": map[string]any{"raft": server.Stats()}})
	})
	go http.ListenAndServe(*host+":4646", nil)

	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
	must(0, server.Shutdown().Error())
}
