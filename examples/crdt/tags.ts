import { defineTest, http, node, workloads } from 'capcheck';

const read = async (host: string) => (await http.get<string[]>(`http://${host}:3000/`)).map(Number);

export default defineTest({
  cap: 'AP',
  nodes: { n: node('./server.js', { count: 3, env: { PEERS: 'n1,n2,n3' } }) },
  workload: workloads.set(),
  client: ({ home }) => ({
    add: (tag) => http.put(`http://${home('n')}:3000/${tag}`),
    read: () => read(home('n')),
  }),
  replicas: { n: ({ host }) => ({ read: () => read(host) }) },
});
