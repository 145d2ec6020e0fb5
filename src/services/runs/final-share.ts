import type { FinalShare } from '../../workloads/workload.ts';
import type { Test } from '../definition/tests/test.ts';

/**
 * A client's position among the clients that reach the same hosts, either through `home` or by round robin.
 *
 * @param client the client's zero-based index
 */
export function finalShareOf({ nodes }: Pick<Test, 'nodes'>, client: number, clients: number): FinalShare {
  const counts = Object.values(nodes).map(({ count }) => count);
  const divisors = [...counts, counts.reduce((sum, count) => sum + count)];
  const peers = Array.from({ length: clients }, (_, other) => other).filter((other) =>
    divisors.every((divisor) => other % divisor === client % divisor),
  );
  return { index: peers.indexOf(client), count: peers.length };
}
