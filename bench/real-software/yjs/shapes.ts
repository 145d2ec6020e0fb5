import { defineTest, defineWorkload, library, workloads } from 'capcheck';

export default defineTest({
  nodes: { editor: library('./editor.js', { count: 3 }) },
  workload: defineWorkload({
    // Edits apply to the newest shape. Additions outnumber removals, so that older shapes last until the final reads.
    add: { weight: 2, input: ({ id }) => id },
    move: ({ id }) => id,
    remove: {},
    undo: {},
    redo: {},
    read: { access: 'read', weight: 0, final: true },
  }),
  guarantees: ({ invariant }) => [
    ...workloads.convergent({ conflicts: 'unknown' }).guarantees,
    invariant('each shape has a position', ({ final }) => final('read').every((shape: object) => 'x' in shape)),
  ],
});
