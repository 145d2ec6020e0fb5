// Workload lin-kv, on etcd's Raft library. Every operation, even a read, is an entry of the replicated log.
//
//	capcheck maelstrom -w lin-kv --bin raft-kv --node-count 3 --nemesis network,kill,pause,power-loss
//	capcheck maelstrom -w lin-kv --bin raft-kv --node-count 3 --nemesis power-loss -- -no-sync
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"math/rand"
	"slices"
	"sync"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"nodes/node"
)

var noSync = flag.Bool("no-sync", false, "inject a bug: do not sync the journal, so a power loss loses acknowledged writes")

var (
	replica raft.Node
	// The channels of waiting handlers, by the id of their operation.
	waiting sync.Map
)

func start(struct{}) (node.Body, error) {
	var voters []uint64
	for index := range node.IDs {
		voters = append(voters, uint64(index+1))
	}
	journal := openJournal(node.ID+".journal", voters)
	replica = raft.RestartNode(&raft.Config{
		ID:              voters[slices.Index(node.IDs, node.ID)],
		Storage:         journal.storage,
		ElectionTick:    10,
		HeartbeatTick:   1,
		MaxSizePerMsg:   4096,
		MaxInflightMsgs: 64,
		PreVote:         true,
		CheckQuorum:     true,
	})
	go replicate(journal)
	return nil, nil
}

func replicate(journal *journal) {
	store := newStore()
	for ticks := time.Tick(100 * time.Millisecond); ; {
		select {
		case <-ticks:
			replica.Tick()
		case ready := <-replica.Ready():
			// Votes and acknowledgements must be durable before they are sent.
			journal.save(record{ready.HardState, ready.Entries}, ready.MustSync && !*noSync)
			for _, message := range ready.Messages {
				node.Send(node.IDs[message.GetTo()-1], node.Body{"type": "raft", "data": must(proto.Marshal(message))})
			}
			for _, entry := range ready.CommittedEntries {
				// A new leader appends an empty entry.
				if len(entry.GetData()) > 0 {
					commit(store, entry.GetData())
				}
			}
			replica.Advance()
		}
	}
}

func commit(store *store, data []byte) {
	var op operation
	check(json.Unmarshal(data, &op))
	result := store.apply(op)
	if results, ok := waiting.LoadAndDelete(op.ID); ok {
		results.(chan outcome) <- result
	}
}

func propose(op operation) (node.Body, error) {
	op.ID = rand.Uint64()
	results := make(chan outcome, 1)
	waiting.Store(op.ID, results)
	defer waiting.Delete(op.ID)

	ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
	defer cancel()
	if errors.Is(replica.Propose(ctx, must(json.Marshal(op))), raft.ErrProposalDropped) {
		return nil, node.Unavailable
	}
	select {
	case result := <-results:
		return result.body, result.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func main() {
	flag.Parse()
	node.Handle("init", start)
	node.Handle("raft", func(request struct{ Data []byte }) (node.Body, error) {
		message := &raftpb.Message{}
		check(proto.Unmarshal(request.Data, message))
		return nil, replica.Step(context.Background(), message)
	})
	for _, kind := range []string{"read", "write", "cas"} {
		node.Handle(kind, propose)
	}
	node.Run()
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
