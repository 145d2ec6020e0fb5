"""A minimal library for Maelstrom's protocol. Each request is handled in its own thread."""

import itertools
import json
import queue
import sys
import threading
import time

TIMEOUT, KEY_DOES_NOT_EXIST, NOT_SUPPORTED = 0, 20, 10


class RpcError(Exception):
    def __init__(self, code, text):
        super().__init__(text)
        self.code = code


class Node:
    def __init__(self):
        self.id = None
        self.peers = []
        self._handlers = {}
        self._replies = {}
        self._msg_ids = itertools.count(1)
        self._output = threading.Lock()

    def handler(self, handle):
        """Registers a function for the messages that have its name as their type. It returns the fields of the reply."""
        self._handlers[handle.__name__] = handle
        return handle

    def every(self, seconds, action):
        def repeat():
            while True:
                time.sleep(seconds)
                action()

        threading.Thread(target=repeat, daemon=True).start()

    def send(self, dest, body):
        with self._output:
            print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    def rpc(self, dest, body, timeout=1):
        """Sends a request, and returns the body of the reply. Raises RpcError."""
        msg_id = next(self._msg_ids)
        replies = self._replies[msg_id] = queue.SimpleQueue()
        self.send(dest, {**body, "msg_id": msg_id})
        try:
            reply = replies.get(timeout=timeout)
        except queue.Empty:
            raise RpcError(TIMEOUT, f"{dest} did not reply") from None
        finally:
            del self._replies[msg_id]
        if reply["type"] == "error":
            raise RpcError(reply["code"], reply.get("text", ""))
        return reply

    def run(self):
        for line in sys.stdin:
            message = json.loads(line)
            src, body = message["src"], message["body"]
            if "in_reply_to" in body:
                if replies := self._replies.get(body["in_reply_to"]):
                    replies.put(body)
            elif body["type"] == "init":
                self.id = body["node_id"]
                self.peers = [other for other in body["node_ids"] if other != self.id]
                self.send(src, {"type": "init_ok", "in_reply_to": body["msg_id"]})
            else:
                threading.Thread(target=self._handle, args=(src, body), daemon=True).start()

    def _handle(self, src, body):
        try:
            if body["type"] not in self._handlers:
                raise RpcError(NOT_SUPPORTED, f"unknown type {body['type']}")
            reply = {"type": body["type"] + "_ok", **(self._handlers[body["type"]](body) or {})}
        except RpcError as error:
            reply = {"type": "error", "code": error.code, "text": str(error)}
        if "msg_id" in body:
            self.send(src, {**reply, "in_reply_to": body["msg_id"]})
