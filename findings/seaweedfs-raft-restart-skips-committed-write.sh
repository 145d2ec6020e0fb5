#!/usr/bin/env bash
# github.com/seaweedfs/raft v1.2.4 (Go).
#
# Seen:     a follower in a cluster of five receives a committed write and an uncommitted one in the same request. A new
#           leader replaces the uncommitted one, and all servers agree. After an orderly restart, that follower catches
#           up to the leader's commit index, but the committed write is missing from its state for good. If the two writes
#           arrive in separate requests, nothing is lost. Output for one request:
#             before its restart, the follower holds: [acknowledged later]
#             after its restart, the follower holds:  [later last]
#             the leader holds:                       [acknowledged later last]
# Expected: the same state on all servers. But the follower counts file offsets within a request without the 9-byte header
#           of each entry. So dropping the second entry also cuts 9 bytes off the first, in the file only. The log has no
#           checksums, and a command that cannot be decoded is marked as committed and never applied.
# Matters:  replicas diverge after an ordinary change of leader, with no crash, disk fault or error. The damage stays hidden
#           until the next restart.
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

// run returns the final states of the follower and the leader.
func run(folder string, inOneRequest bool) (atFollower, atLeader []string) {
	net, names := &network{}, []string{"a", "b", "c", "d", "e"}
	var nodes []node
	for _, name := range names {
		nodes = append(nodes, net.start(folder, name))
	}
	a, b, majority := nodes[0], nodes[1], nodes[2:]
	for _, name := range names {
		a.do(&raft.DefaultJoinCommand{Name: name, ConnectionString: name})
	}
	waitUntil("all members", func() bool {
		return !slices.ContainsFunc(nodes, func(n node) bool { return n.CommitIndex() < a.CommitIndex() })
	})
	linkMajority := func(isUp bool) {
		for _, n := range majority {
			net.link("a", n.Name(), isUp)
			net.link("b", n.Name(), isUp)
		}
	}
	length := len(a.LogEntries())

	// The first write is committed. The second reaches only a and b.
	net.link("a", "b", !inOneRequest)
	a.do(&add{"acknowledged"})
	waitUntil("the first write", func() bool { return inOneRequest || len(b.read()) == 1 })
	waitUntil("the majority", func() bool {
		return !slices.ContainsFunc(majority, func(n node) bool { return len(n.read()) == 0 })
	})
	linkMajority(false)
	go a.Do(&add{"uncommitted"})
	waitUntil("the second write at a", func() bool { return len(a.LogEntries()) == length+2 })
	net.link("a", "b", true)
	waitUntil("the second write at b", func() bool { return len(b.LogEntries()) == length+2 })

	// The other three elect a leader, and the partition ends.
	leads := func(n node) bool { return n.State() == raft.Leader }
	waitUntil("a new leader", func() bool { return slices.ContainsFunc(majority, leads) })
	leader := majority[slices.IndexFunc(majority, leads)]
	leader.do(&add{"later"})
	linkMajority(true)
	waitUntil("b to catch up", func() bool { return slices.Equal(b.read(), leader.read()) })
	fmt.Println("  before its restart, the follower holds:", b.read())

	b.Stop()
	b = net.start(folder, "b")
	leader.do(&add{"last"})
	waitUntil("b to catch up again", func() bool { return b.CommitIndex() >= leader.CommitIndex() })
	atFollower, atLeader = b.read(), leader.read()
	fmt.Println("  after its restart, the follower holds: ", atFollower)
	fmt.Println("  the leader holds:                      ", atLeader)
	return atFollower, atLeader
}

func main() {
	raft.RegisterCommand(&add{})
	fmt.Println("In two requests:")
	agree := slices.Equal(run("two", false))
	fmt.Println("In one request:")
	atFollower, atLeader := run("one", true)
	if !agree || slices.Contains(atFollower, "acknowledged") || !slices.Contains(atLeader, "acknowledged") {
		fmt.Println("CHANGED")
		os.Exit(1)
	}
	fmt.Println("As described above.")
}
EOF
go mod tidy 2>> go.log || { cat go.log >&2; exit 2; }
go run .
