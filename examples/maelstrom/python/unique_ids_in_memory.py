#!/usr/bin/env python3
"""Ids made of the node's id and a counter. Bug: the counter starts again after a crash.

    capcheck maelstrom -w unique-ids --bin unique_ids_in_memory.py --nemesis kill
"""

import itertools

from node import Node

node = Node()
counter = itertools.count()


@node.handler
def generate(_request):
    return {"id": f"{node.id}-{next(counter)}"}


node.run()
