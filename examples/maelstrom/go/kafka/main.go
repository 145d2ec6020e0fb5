// Workload kafka. Nodes have no state: each log and each committed offset is a key of lin-kv, changed by compare-and-set.
//
//	capcheck maelstrom -w kafka --bin kafka --node-count 2 --rate 50 --time-limit 10 --nemesis kill
package main

import (
	"context"
	"errors"
	"time"

	"nodes/node"
)

func call[Reply any](body node.Body) (Reply, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	return node.Call[Reply](ctx, "lin-kv", body)
}

// read returns the zero value for a key that does not exist.
func read[T any](key string) (T, error) {
	reply, err := call[struct{ Value T }](node.Body{"type": "read", "key": key})
	if errors.Is(err, node.KeyDoesNotExist) {
		err = nil
	}
	return reply.Value, err
}

// update returns the value that it has replaced. It retries only after a definite failure: a compare-and-set that timed
// out may have taken effect.
func update[T any](key string, change func(T) T) (T, error) {
	for {
		old, err := read[T](key)
		if err != nil {
			return old, err
		}
		_, err = call[struct{}](node.Body{"type": "cas", "key": key, "from": old, "to": change(old), "create_if_not_exists": true})
		if !errors.Is(err, node.PreconditionFailed) {
			return old, err
		}
	}
}

type offsets struct{ Offsets map[string]int }

func main() {
	node.Handle("send", func(request struct {
		Key string
		Msg int
	}) (node.Body, error) {
		old, err := update("log "+request.Key, func(log []int) []int { return append(log, request.Msg) })
		return node.Body{"offset": len(old)}, err
	})
	node.Handle("poll", func(request offsets) (node.Body, error) {
		messages := map[string][][2]int{}
		for key, from := range request.Offsets {
			log, err := read[[]int]("log " + key)
			if err != nil {
				return nil, err
			}
			for offset := from; offset < len(log); offset++ {
				messages[key] = append(messages[key], [2]int{offset, log[offset]})
			}
		}
		return node.Body{"msgs": messages}, nil
	})
	node.Handle("commit_offsets", func(request offsets) (node.Body, error) {
		for key, offset := range request.Offsets {
			// One more than the offset is stored, so that 0 means no commit.
			if _, err := update("committed "+key, func(old int) int { return max(old, offset+1) }); err != nil {
				return nil, err
			}
		}
		return nil, nil
	})
	node.Handle("list_committed_offsets", func(request struct{ Keys []string }) (node.Body, error) {
		committed := map[string]int{}
		for _, key := range request.Keys {
			next, err := read[int]("committed " + key)
			if err != nil {
				return nil, err
			}
			if next > 0 {
				committed[key] = next - 1
			}
		}
		return node.Body{"offsets": committed}, nil
	})
	node.Run()
}
