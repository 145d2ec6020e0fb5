import { defineTest, node } from 'capcheck/service';
import buggy, { env } from './jobs.ts';

export default defineTest({
  ...buggy.definition,
  nodes: { ...buggy.definition.nodes, worker: node('./worker-fixed.js', { count: 2, env }) },
});
