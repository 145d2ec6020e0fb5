import { defineTest, node } from 'capcheck';
import buggy, { env } from './jobs.ts';

export default defineTest({
  ...buggy.definition,
  nodes: { ...buggy.definition.nodes, worker: node('./worker-fixed.js', { count: 2, env }) },
});
