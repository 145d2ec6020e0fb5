#!/usr/bin/env bash
# github.com/seaweedfs/raft v1.2.4 (Go).
#
# Seen:     an isolated leader compacts its log while the log ends with an uncommitted entry. It rejoins as a follower, and
#           is one of the two servers that acknowledge the next write. Both are stopped in an orderly way. It starts again
#           and forms a majority with the third server, and the acknowledged write is gone. Output:
#             without a compaction: [before acknowledged after]
#             with a compaction:    [before after]
# Expected: the write survives, since it was synced on a majority. But compaction copies the remaining entries to a new file
#           and gives each the offset of the end of the old file. Dropping such an entry then extends the new file with
#           zeros. Later entries are written behind the zeros, and the next start discards everything from the zeros on.
# Matters:  the loss needs no crash and no disk fault, and raises no error. This script asks for the snapshot, but a server
#           also takes one by itself whenever its log has more than 400 entries.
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

// network carries requests between the servers of this process, except on links that are cut.
type network struct{ servers, cut sync.Map }

func (n *network) link(a, b string, isUp bool) {
	n.cut.Store(a+b, !isUp)
	n.cut.Store(b+a, !isUp)
}

func deliver[Request, Response any](n *network, from raft.Server, to *raft.Peer, request *Request,
	handle func(raft.Server, *Request) *Response) *Response {
	server, exists := n.servers.Load(to.Name)
	if isCut, _ := n.cut.Load(from.Name() + to.Name); !exists || isCut == true {
		return nil
	}
	return handle(server.(raft.Server), request)
}

func (n *network) SendVoteRequest(s raft.Server, p *raft.Peer, r *raft.RequestVoteRequest) *raft.RequestVoteResponse {
	return deliver(n, s, p, r, raft.Server.RequestVote)
}

func (n *network) SendAppendEntriesRequest(s raft.Server, p *raft.Peer, r *raft.AppendEntriesRequest) *raft.AppendEntriesResponse {
	return deliver(n, s, p, r, raft.Server.AppendEntries)
}

func (n *network) SendSnapshotRequest(s raft.Server, p *raft.Peer, r *raft.SnapshotRequest) *raft.SnapshotResponse {
	return deliver(n, s, p, r, raft.Server.RequestSnapshot)
}

func (n *network) SendSnapshotRecoveryRequest(s raft.Server, p *raft.Peer, r *raft.SnapshotRecoveryRequest) *raft.SnapshotRecoveryResponse {
	return deliver(n, s, p, r, raft.Server.SnapshotRecoveryRequest)
}

type node struct {
	raft.Server
	*list
}

// start starts a server, from its files if it has any.
func (n *network) start(folder, name string) node {
	state, path := &list{}, filepath.Join(folder, name)
	must(os.MkdirAll(filepath.Join(path, "snapshot"), 0o700))
	server, err := raft.NewServer(name, path, n, state, state, name)
	must(err)
	server.SetElectionTimeout(time.Second)
	must(server.LoadSnapshot())
	must(server.Start())
	n.servers.Store(name, server)
	return node{server, state}
}

func (n node) do(command raft.Command) {
	_, err := n.Do(command)
	must(err)
}

const earlier = 300

func elect(candidates ...node) (leader, other node) {
	leads := func(n node) bool { return n.State() == raft.Leader }
	waitUntil("a leader", func() bool { return slices.ContainsFunc(candidates, leads) })
	i := slices.IndexFunc(candidates, leads)
	return candidates[i], candidates[1-i]
}

// run returns what the last leader holds after the earlier entries.
func run(folder string, compacts bool) []string {
	net := &network{}
	a, b, c := net.start(folder, "a"), net.start(folder, "b"), net.start(folder, "c")
	for _, name := range []string{"a", "b", "c"} {
		a.do(&raft.DefaultJoinCommand{Name: name, ConnectionString: name})
	}
	for range earlier {
		a.do(&add{"earlier"})
	}
	waitUntil("the followers", func() bool { return len(b.read()) == earlier && len(c.read()) == earlier })

	// The leader is cut off, and takes a write that it cannot commit.
	net.link("a", "b", false)
	net.link("a", "c", false)
	length := len(a.LogEntries())
	go a.Do(&add{"uncommitted"})
	waitUntil("the uncommitted write", func() bool { return len(a.LogEntries()) > length })
	if compacts {
		must(a.TakeSnapshot())
	}
	leader, third := elect(b, c)
	leader.do(&add{"before"})

	// It rejoins, and acknowledges a write that the third server misses.
	net.link("a", leader.Name(), true)
	waitUntil("a to catch up", func() bool { return slices.Equal(a.read(), leader.read()) })
	net.link("b", "c", false)
	leader.do(&add{"acknowledged"})
	waitUntil("a to apply the write", func() bool { return slices.Contains(a.read(), "acknowledged") })

	leader.Stop()
	a.Stop()
	a = net.start(folder, "a")
	net.link("a", third.Name(), true)
	leader, _ = elect(a, third)
	leader.do(&add{"after"})
	return leader.read()[earlier:]
}

func main() {
	raft.RegisterCommand(&add{})
	plain := run("plain", false)
	fmt.Println("without a compaction:", plain)
	compacted := run("compacted", true)
	fmt.Println("with a compaction:   ", compacted)
	if fmt.Sprint(plain, compacted) != "[before acknowledged after] [before after]" {
		fmt.Println("CHANGED")
		os.Exit(1)
	}
	fmt.Println("As described above.")
}
EOF
go mod tidy 2>> go.log || { cat go.log >&2; exit 2; }
go run .
