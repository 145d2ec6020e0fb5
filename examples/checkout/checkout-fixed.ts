import { defineTest, node } from 'capcheck';
import buggy, { env } from './checkout.ts';

export default defineTest({
  ...buggy.definition,
  nodes: { ...buggy.definition.nodes, api: node('./server-fixed.js', { count: 2, env }) },
});
