// acts_as_list 0.7.6 (before the fix) or 0.7.7 (after it). APP is its source folder. Debian's packages
// ruby-activerecord (6.1), ruby-pg and ruby-webrick have the rest.
import { command, defineTest, http, postgres, workloads } from 'capcheck';

const env = { RUBYLIB: `${process.env['APP']}/lib`, DATABASE_URL: 'postgres://postgres@db/app', PORT: '3000' };
const nodes = { db: postgres(), api: command(['ruby', 'list_server.rb'], { env }) };
const moveToTop = (id: number) => http.post(`http://api:3000/top/${id}`, {});

export default defineTest({ nodes, workload: workloads.atomic({ move: () => moveToTop(4) }) });

// The fix locks only the item that moves.
export const twoItems = defineTest({
  nodes,
  workload: workloads.atomic({ move: ({ caller }) => moveToTop(3 + caller) }),
});
