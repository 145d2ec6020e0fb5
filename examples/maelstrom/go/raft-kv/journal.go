package main

import (
	"bytes"
	"encoding/json"
	"io"
	"os"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

type record struct {
	State   *raftpb.HardState
	Entries []*raftpb.Entry
}

// journal keeps Raft's state in memory, and in a file with one JSON record per line.
type journal struct {
	storage *raft.MemoryStorage
	file    *os.File
}

func openJournal(path string, voters []uint64) *journal {
	j := &journal{raft.NewMemoryStorage(), must(os.OpenFile(path, os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o644))}
	check(j.storage.ApplySnapshot(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{
		Index:     new(uint64(1)),
		Term:      new(uint64(1)),
		ConfState: &raftpb.ConfState{Voters: voters},
	}}))

	// A crash can leave an incomplete last line.
	content := must(io.ReadAll(j.file))
	content = content[:bytes.LastIndexByte(content, '\n')+1]
	check(j.file.Truncate(int64(len(content))))
	// The previous process may have crashed between a write and its sync.
	check(j.file.Sync())
	for line := range bytes.Lines(content) {
		var r record
		check(json.Unmarshal(line, &r))
		j.apply(r)
	}
	return j
}

func (j *journal) save(r record, sync bool) {
	if raft.IsEmptyHardState(r.State) && len(r.Entries) == 0 {
		return
	}
	must(j.file.Write(append(must(json.Marshal(r)), '\n')))
	if sync {
		check(j.file.Sync())
	}
	j.apply(r)
}

func (j *journal) apply(r record) {
	if !raft.IsEmptyHardState(r.State) {
		check(j.storage.SetHardState(r.State))
	}
	check(j.storage.Append(r.Entries))
}
