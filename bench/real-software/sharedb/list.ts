import assert from 'node:assert/strict';
import { defineTest, defineWorkload, library, node, postgres, workloads } from 'capcheck';

export default defineTest({
  nodes: {
    db: postgres({ schema: '../node_modules/sharedb-postgres/structure.sql' }),
    server: node('./server.js'),
    editor: library('./editor.js', { count: 3 }),
  },
  workload: defineWorkload({ add: ({ id }) => id, read: { access: 'read', weight: 0, final: true } }),
  guarantees: ({ invariant }) => [
    ...workloads.convergent({ conflicts: 'unknown' }).guarantees,
    invariant('an acknowledged edit is applied once', ({ ok, final }) => {
      for (const { input } of ok('add')) {
        const copies = final('read').filter((item: number) => item === input).length;
        assert.equal(copies, 1, `the list has item ${input} ${copies} times`);
      }
    }),
  ],
});
