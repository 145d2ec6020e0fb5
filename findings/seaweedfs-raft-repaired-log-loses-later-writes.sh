#!/usr/bin/env bash
# github.com/seaweedfs/raft v1.2.4 (Go).
#
# Seen:     a server's log ends in an unfinished entry, as a crash during a write leaves it. The server repairs the log,
#           starts, and acknowledges more writes. After the next restart, an orderly one, all those writes are gone. Output:
#             complete log:     [before] -> [before first second] -> [before first second]
#             unfinished entry: [before] -> [before first second] -> [before]
# Expected: only the unfinished entry is lost. But the repair shortens the file without moving the offset of the open
#           descriptor. The next entry is written at the old end, behind a gap of zeros, and the next start takes that
#           gap for the end of the log.
# Matters:  the recovery looks successful, and everything that the server logs from then until its next compaction is lost
#           at a later restart, without an error. A test that restarts once after each crash does not see it.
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

func (l *list) Save() ([]byte, error) { return json.Marshal(l.read()) }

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

// session starts the server, writes the items, stops it, and returns its last state.
func session(path string, items ...string) []string {
	state := &list{}
	must(os.MkdirAll(path, 0o700))
	server, err := raft.NewServer("a", path, raft.NewHTTPTransporter("/raft", time.Second), state, state, "")
	must(err)
	must(server.Start())
	defer server.Stop()
	do := func(command raft.Command) {
		_, err := server.Do(command)
		must(err)
	}
	if server.IsLogEmpty() {
		do(&raft.DefaultJoinCommand{Name: "a"})
	}
	waitUntil("the election", func() bool { return server.State() == raft.Leader })
	do(raft.NOPCommand{})
	for _, item := range items {
		do(&add{item})
	}
	return state.read()
}

func run(path string, isUnfinished bool) string {
	first := session(path, "before")
	if isUnfinished { // one more write, of which the last bytes never reach the file
		session(path, "interrupted")
		log := filepath.Join(path, "log")
		file, err := os.Stat(log)
		must(err)
		must(os.Truncate(log, file.Size()-5))
	}
	return fmt.Sprint(first, " -> ", session(path, "first", "second"), " -> ", session(path))
}

func main() {
	raft.RegisterCommand(&add{})
	complete, unfinished := run("complete", false), run("unfinished", true)
	fmt.Println("complete log:    ", complete)
	fmt.Println("unfinished entry:", unfinished)
	const start = "[before] -> [before first second] -> "
	if complete != start+"[before first second]" || unfinished != start+"[before]" {
		fmt.Println("CHANGED")
		os.Exit(1)
	}
	fmt.Println("As described above.")
}
EOF
go mod tidy 2>> go.log || { cat go.log >&2; exit 2; }
go run .
