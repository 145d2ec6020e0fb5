#!/usr/bin/env node
// Strictly serializable transactions, by optimistic concurrency control.
//
//   capcheck maelstrom -w txn-list-append --bin list-append.mjs --rate 50 --latency 5
import { apply, commit, load } from './database.mjs';
import { serve } from './node.mjs';

serve({
  async txn(request) {
    const database = await load();
    const { txn, next } = apply(database, request.txn);
    await commit(database, next);
    return { txn };
  },
});
