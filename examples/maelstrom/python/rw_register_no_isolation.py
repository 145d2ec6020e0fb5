#!/usr/bin/env python3
"""Transactions on the lin-kv service. Bug: each step is atomic, but the steps of transactions interleave.

    capcheck maelstrom -w txn-rw-register --bin rw_register_no_isolation.py --rate 100 --latency 10 --key-count 2
"""

from node import KEY_DOES_NOT_EXIST, Node, RpcError

node = Node()


def perform(function, key, value):
    if function == "w":
        node.rpc("lin-kv", {"type": "write", "key": key, "value": value})
        return value
    try:
        return node.rpc("lin-kv", {"type": "read", "key": key})["value"]
    except RpcError as error:
        if error.code != KEY_DOES_NOT_EXIST:
            raise
        return None


@node.handler
def txn(request):
    return {"txn": [[function, key, perform(function, key, value)] for function, key, value in request["txn"]]}


node.run()
