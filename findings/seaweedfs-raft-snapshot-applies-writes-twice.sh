#!/usr/bin/env bash
# github.com/seaweedfs/raft v1.2.4 (Go).
#
# Seen:     a single server applies 500 different writes, and takes its automatic snapshot meanwhile. After an orderly
#           restart, its state has more than 500 items, because some writes were applied twice. `Save` is atomic here, but
#           starts 5 ms late; without that delay, 200 attempts showed nothing. Output (the second number varies):
#             attempt 1: 500 items before the restart, 504 after it, 500 different ones
# Expected: 500 items. But a background goroutine first reads the commit index and then calls `Save`, while commands are
#           still being applied. The snapshot holds a newer state than its index says, so a restart replays entries that
#           it already includes. A lock in the state machine does not help, since the index is read before `Save` is called.
# Matters:  commands that are not idempotent, such as increments and appends, take effect twice on the server that loads
#           the snapshot, and once on the others. To be safe, the state has to record the last index that it has applied.
set -euo pipefail
command -v go > /dev/null || { echo 'This finding needs go.' >&2; exit 2; }
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
go mod init finding 2> go.log
go get github.com/seaweedfs/raft@v1.2.4 2>> go.log || { cat go.log >&2; exit 2; }

cat > main.go << 'EOF'
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/seaweedfs/raft"
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func waitUntil(what string, condition func() bool) {
	for deadline := time.Now().Add(60 * time.Second); !condition(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			panic("timed out waiting for " + what)
		}
	}
}

// list is the state machine. Each method is atomic.
type list struct {
	sync.Mutex
	items []string
}

func (l *list) read() []string {
	l.Lock()
	defer l.Unlock()
	return slices.Clone(l.items)
}

func (l *list) Save() ([]byte, error) {
	time.Sleep(5 * time.Millisecond) // stands for any delay before the state is read
	return json.Marshal(l.read())
}

func (l *list) Recovery(state []byte) error {
	l.Lock()
	defer l.Unlock()
	l.items = nil
	return json.Unmarshal(state, &l.items)
}

type add struct{ Item string }

func (*add) CommandName() string { return "add" }

func (a *add) Apply(context raft.Context) (any, error) {
	l := context.Server().Context().(*list)
	l.Lock()
	defer l.Unlock()
	l.items = append(l.items, a.Item)
	return nil, nil
}

func start(path string) (raft.Server, *list) {
	state := &list{}
	must(os.MkdirAll(filepath.Join(path, "snapshot"), 0o700))
	server, err := raft.NewServer("a", path, raft.NewHTTPTransporter("/raft", time.Second), state, state, "")
	must(err)
	must(server.LoadSnapshot())
	must(server.Start())
	return server, state
}

func do(server raft.Server, command raft.Command) {
	_, err := server.Do(command)
	must(err)
}

// run writes 500 different items, restarts the server, and returns the numbers of items before and after that.
func run(path string) (before, after, different int) {
	server, state := start(path)
	do(server, &raft.DefaultJoinCommand{Name: "a"})
	var writers sync.WaitGroup
	for writer := range 10 {
		writers.Add(1)
		go func() {
			defer writers.Done()
			for i := range 50 {
				do(server, &add{fmt.Sprint(writer, "/", i)})
			}
		}()
	}
	writers.Wait()
	before = len(state.read())
	server.Stop()

	server, state = start(path)
	defer server.Stop()
	waitUntil("the election", func() bool { return server.State() == raft.Leader })
	do(server, raft.NOPCommand{})
	items := state.read()
	slices.Sort(items)
	return before, len(items), len(slices.Compact(items))
}

func main() {
	raft.RegisterCommand(&add{})
	for attempt := 1; attempt <= 20; attempt++ {
		before, after, different := run(fmt.Sprint("attempt-", attempt))
		if before == 500 && different == 500 && after > 500 {
			fmt.Printf("attempt %d: %d items before the restart, %d after it, %d different ones\n", attempt, before, after, different)
			fmt.Println("As described above.")
			return
		}
	}
	fmt.Println("CHANGED")
	os.Exit(1)
}
EOF
go mod tidy 2>> go.log || { cat go.log >&2; exit 2; }
go run .
