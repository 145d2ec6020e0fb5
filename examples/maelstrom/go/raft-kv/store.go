package main

import "nodes/node"

type operation struct {
	ID                   uint64
	Type                 string
	Key, Value, From, To int
}

type outcome struct {
	body node.Body
	err  error
}

// store is the replicated state machine.
type store struct {
	values  map[int]int
	applied map[uint64]bool
}

func newStore() *store {
	return &store{map[int]int{}, map[uint64]bool{}}
}

func (s *store) apply(op operation) outcome {
	// Followers forward proposals to the leader. If the network duplicates one, Raft commits it twice.
	if s.applied[op.ID] {
		return outcome{err: node.Crash}
	}
	s.applied[op.ID] = true

	value, exists := s.values[op.Key]
	switch {
	case op.Type == "write":
		s.values[op.Key] = op.Value
	case !exists:
		return outcome{err: node.KeyDoesNotExist}
	case op.Type == "read":
		return outcome{body: node.Body{"value": value}}
	case value != op.From:
		return outcome{err: node.PreconditionFailed}
	default:
		s.values[op.Key] = op.To
	}
	return outcome{}
}
