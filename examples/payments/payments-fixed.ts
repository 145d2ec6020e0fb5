import { defineTest, node, postgres } from 'capcheck';
import buggy, { env } from './payments.ts';

export default defineTest({
  ...buggy.definition,
  nodes: {
    db: postgres({ schema: './schema-fixed.sql' }),
    api: node('./server-fixed.js', { count: 2, env }),
  },
});
