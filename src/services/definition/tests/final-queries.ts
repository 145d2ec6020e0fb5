import type * as Net from 'node:net';
import type { Guarantee } from '../../../checkers/core/guarantee.ts';
import type { History } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { UnknownNameError } from '../../../support/unknown-name-error.ts';
import { importPackage } from '../../support/machine.ts';
import { within } from '../../support/within.ts';
import type { ConnectionErrorCode, Querier, QueryResult } from '../nodes/node-implementation.ts';
import { hostsOf, type TestContent } from './test.ts';

/** The query of an invariant. */
export interface FinalQuery {
  readonly sql: string;
  /** The role to query. May be omitted if only one role supports queries. */
  readonly node?: string;
}

/** A query with its store. A runner performs it after recovery, and records `{ ...query, ...result }` for the host. */
export interface PlannedQuery {
  readonly query: FinalQuery;
  readonly host: string;
  readonly querier: Querier;
}

/** The `f` of the observation that records a final query. */
export const FINAL_QUERY = 'final-query';

/**
 * The queries of a test's invariants.
 *
 * @throws TypeError or UnknownNameError if a query has no store, or several
 */
export function finalQueriesOf(test: Pick<TestContent, 'nodes' | 'workload' | 'guarantees'>): readonly PlannedQuery[] {
  const { nodes, workload, guarantees = [] } = test;
  const stores = Object.keys(nodes).filter((role) => nodes[role]!.query !== undefined);
  const all: readonly (Guarantee & { readonly query?: FinalQuery })[] = [
    ...(typeof workload === 'string' ? [] : workload.guarantees),
    ...guarantees,
  ];
  return all.flatMap(({ name, query }) => {
    if (query === undefined) return [];
    if (stores.length === 0) throw new TypeError(`the "sql" of invariant ${name} needs a postgres() node.`);
    if (stores.length > 1 && query.node === undefined)
      throw new TypeError(`the "sql" of invariant ${name} needs the option "node": one of ${stores.join(', ')}.`);
    const { node: role = stores[0]! } = query;
    if (!stores.includes(role)) throw new UnknownNameError('postgres() role', role, stores);
    const [host, ...standbys] = hostsOf(test, role);
    if (standbys.length > 0)
      throw new TypeError(
        `the "sql" of invariant ${name} cannot query ${role}, which has standbys; use a final operation.`,
      );
    return [{ query, host: host!, querier: nodes[role]!.query! }];
  });
}

/** Performs a query over a socket of the calling process. It never throws. */
export async function performQuery(
  { query, host, querier }: PlannedQuery,
  timeoutMillis: number,
): Promise<QueryResult> {
  const { connect } = await importPackage<typeof Net>('node:net');
  const result = new Promise<QueryResult>((resolve) =>
    querier(
      (port, { onData, onEnd, onError }) => {
        const socket = connect(port, host).on('data', onData).on('end', onEnd);
        socket.on('error', ({ code }: NodeJS.ErrnoException) => onError(code as ConnectionErrorCode));
        return { write: (bytes) => void socket.write(bytes), close: () => void socket.destroy() };
      },
      query.sql,
      resolve,
    ),
  );
  return within(timeoutMillis, result).catch(() => ({ failure: 'timeout' }));
}

/** The observation with the result of a query. */
export function findAnswer(history: History, { sql, node }: FinalQuery): Operation | undefined {
  return history.observations(FINAL_QUERY).find(({ value }) => {
    const recorded = value as FinalQuery;
    return recorded.sql === sql && recorded.node === node;
  });
}
