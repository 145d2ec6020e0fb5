// Finds an invoice number that a Java service issues twice: after a restart, it begins its last block of numbers again.
//   javac examples/java/Invoices.java
//   npx capcheck run examples/java/invoices.ts
//   npx capcheck run examples/java/invoices.ts --variant fixed
import { command, defineTest, http, workloads } from 'capcheck';

const requires = [{ program: './Invoices.class', install: 'run "javac Invoices.java" in the folder of the test' }];

export const buggy = defineTest({
  nodes: { api: command(['java', 'Invoices'], { requires }) },
  workload: workloads.uniqueIds(),
  operations: 40,
  client: () => ({ generate: () => http.post<string>('http://api:8000/invoices') }),
});
export default buggy;

export const fixed = defineTest({
  ...buggy.definition,
  nodes: { api: command(['java', 'Invoices', '--reserve'], { requires }) },
});
