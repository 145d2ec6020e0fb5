#!/usr/bin/env node
// Bug: read-only transactions use this node's last commit, and miss later commits of other nodes.
//
//   capcheck maelstrom -w txn-list-append --bin list-append-cached.mjs
import { apply, commit, load } from './database.mjs';
import { serve } from './node.mjs';

let cached = {};

serve({
  async txn(request) {
    if (request.txn.every(([f]) => f === 'r')) return { txn: apply(cached, request.txn).txn };
    const database = await load();
    const { txn, next } = apply(database, request.txn);
    await commit(database, next);
    cached = next;
    return { txn };
  },
});
