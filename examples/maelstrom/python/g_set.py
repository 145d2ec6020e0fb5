#!/usr/bin/env python3
"""A grow-only set. Each node sends its whole set to its peers once a second, so lost messages do no harm.

    capcheck maelstrom -w g-set --bin g_set.py --nemesis partition
"""

import threading

from node import Node

node = Node()
elements = set()
lock = threading.Lock()


@node.handler
def add(request):
    with lock:
        elements.add(request["element"])


@node.handler
def merge(request):
    with lock:
        elements.update(request["value"])


@node.handler
def read(_request=None):
    with lock:
        return {"value": list(elements)}


def gossip():
    for peer in node.peers:
        node.send(peer, {"type": "merge", **read()})


node.every(1, gossip)
node.run()
