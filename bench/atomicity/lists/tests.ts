import { type DefinedTest, defineTest, http, mariadb, node, workloads } from 'capcheck';

const NAMES = ['rename', 'move', 'add', 'vote', 'close'];

function withRows(rows: number): DefinedTest {
  return defineTest<string>({
    nodes: { db: mariadb(), api: node('./service.js') },
    setup: () => http.post(`http://api:3000/setup?rows=${rows}`),
    workload: workloads.atomic(
      Object.fromEntries(
        NAMES.map((name) => [name, ({ caller }) => http.post(`http://api:3000/${name}?caller=${caller}`)]),
      ),
    ),
  });
}

export const small: DefinedTest = withRows(0);
export const large: DefinedTest = withRows(100_000);
