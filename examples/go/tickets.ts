// Finds a ticket that a Go service issues twice: it replies before its log is synced, and then loses power.
//   go build -C examples/go
//   npx capcheck run examples/go/tickets.ts
//   npx capcheck run examples/go/tickets.ts --variant fixed
import { command, defineTest, http, workloads } from 'capcheck';

const requires = [{ program: './tickets', install: 'run "go build" in the folder of the test' }];

export const buggy = defineTest({
  nodes: { api: command(['./tickets'], { requires }) },
  workload: workloads.uniqueIds(),
  operations: 40,
  faults: ['crash', 'power-loss'],
  client: () => ({ generate: () => http.post<string>('http://api:8000/tickets') }),
});
export default buggy;

export const fixed = defineTest({
  ...buggy.definition,
  nodes: { api: command(['./tickets', '-sync'], { requires }) },
});
