import { defineTest, node, redis } from 'capcheck';
import buggy, { env } from './lock.ts';

export default defineTest({
  ...buggy.definition,
  nodes: { redis: redis(), api: node('./server-fixed.js', { count: 2, env }) },
});
