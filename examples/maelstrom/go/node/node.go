// Package node speaks Maelstrom's protocol: one JSON message per line on stdin and stdout.
package node

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math/rand"
	"os"
	"sync"
)

// Body is the body of an outgoing message.
type Body = map[string]any

// Error is an error code of the protocol. Handlers return it, and Call returns it for an error reply.
type Error int

const (
	NotSupported       Error = 10
	Unavailable        Error = 11
	Crash              Error = 13 // The operation may or may not have taken effect.
	KeyDoesNotExist    Error = 20
	PreconditionFailed Error = 22
)

func (e Error) Error() string { return fmt.Sprintf("error %d", int(e)) }

var (
	// ID and IDs are set before the first handler runs. IDs includes ID.
	ID  string
	IDs []string

	handlers = map[string]func(json.RawMessage) (Body, error){}

	mutex sync.Mutex
	calls = map[int]chan json.RawMessage{}
	// A restarted node must not take a reply to its previous process for its own.
	lastID = rand.Intn(1 << 30)
)

// Handle registers the handler of a message type. Each message gets a goroutine. If the message has a msg_id, the
// handler's result is sent as the reply.
func Handle[Request any](kind string, handler func(Request) (Body, error)) {
	handlers[kind] = func(body json.RawMessage) (Body, error) {
		var request Request
		if err := json.Unmarshal(body, &request); err != nil {
			return nil, err
		}
		return handler(request)
	}
}

// Send sends a message without waiting for a reply.
func Send(dest string, body Body) {
	line, err := json.Marshal(struct {
		Src  string `json:"src"`
		Dest string `json:"dest"`
		Body Body   `json:"body"`
	}{ID, dest, body})
	if err != nil {
		panic(err)
	}
	os.Stdout.Write(append(line, '\n'))
}

// Call sends a request, and waits for its reply until the context ends.
func Call[Reply any](ctx context.Context, dest string, body Body) (reply Reply, err error) {
	replies := make(chan json.RawMessage, 1)
	mutex.Lock()
	lastID++
	id := lastID
	calls[id] = replies
	mutex.Unlock()
	defer takeCall(id)

	body["msg_id"] = id
	Send(dest, body)
	select {
	case <-ctx.Done():
		return reply, ctx.Err()
	case raw := <-replies:
		var failure struct{ Code *Error }
		if json.Unmarshal(raw, &failure) == nil && failure.Code != nil {
			return reply, *failure.Code
		}
		return reply, json.Unmarshal(raw, &reply)
	}
}

func takeCall(id int) chan json.RawMessage {
	mutex.Lock()
	defer mutex.Unlock()
	replies := calls[id]
	delete(calls, id)
	return replies
}

type header struct {
	Type      string
	MsgID     *int     `json:"msg_id"`
	InReplyTo *int     `json:"in_reply_to"`
	NodeID    string   `json:"node_id"`
	NodeIDs   []string `json:"node_ids"`
}

// Run handles messages until stdin ends.
func Run() {
	for stdin := bufio.NewReader(os.Stdin); ; {
		line, err := stdin.ReadBytes('\n')
		if err != nil {
			return
		}
		var message struct {
			Src  string
			Body json.RawMessage
		}
		var head header
		if err := errors.Join(json.Unmarshal(line, &message), json.Unmarshal(message.Body, &head)); err != nil {
			log.Fatalf("invalid message %s: %v", line, err)
		}
		if head.Type == "init" {
			ID, IDs = head.NodeID, head.NodeIDs
		}
		if head.InReplyTo == nil {
			go serve(message.Src, head, message.Body)
		} else if replies := takeCall(*head.InReplyTo); replies != nil {
			replies <- message.Body
		}
	}
}

func serve(src string, head header, body json.RawMessage) {
	var result Body
	var err error
	if handler := handlers[head.Type]; handler != nil {
		result, err = handler(body)
	} else if head.Type != "init" && head.Type != "topology" {
		err = NotSupported
	}
	if head.MsgID == nil {
		return
	}
	reply := Body{"type": head.Type + "_ok", "in_reply_to": head.MsgID}
	for name, value := range result {
		reply[name] = value
	}
	if err != nil {
		code := Crash
		errors.As(err, &code)
		reply = Body{"type": "error", "in_reply_to": head.MsgID, "code": code, "text": err.Error()}
	}
	Send(src, reply)
}
