import { withDeclarations } from '../../../src/history/declarations.ts';
import { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';

/** How a server responds to one request. Default: with success, after 2 ms. */
export interface Reply {
  readonly millis?: number;
  readonly error?: string;
  /** The time for which the client then sends nothing. */
  readonly idleMillis?: number;
}

export interface MadeUpFault {
  readonly kind: string;
  readonly from: number;
  readonly to: number;
}

/** Times are milliseconds. */
export interface MadeUpLoad {
  readonly millis: number;
  readonly faults: readonly MadeUpFault[];
  reply(now: number, client: number): Reply | undefined;
}

const CLIENTS = 4;
const PAUSE_MILLIS = 10;

type Entry = Pick<Operation, 'time' | 'process' | 'type' | 'f' | 'value' | 'error'>;

/** The history of clients that write all the time, as a live run records it. */
export function madeUpHistory({ millis, faults, reply }: MadeUpLoad): History {
  const entries = faults.flatMap(({ kind, from, to }, fault): Entry[] => {
    const shared = { process: 'nemesis', type: 'info', value: { fault, targets: ['api'] } } as const;
    return [
      { ...shared, time: from, f: `start-${kind}` },
      { ...shared, time: to, f: `stop-${kind}` },
    ];
  });
  for (let process = 0; process < CLIENTS; process++)
    for (let now = process; now < millis; now += PAUSE_MILLIS) {
      const { millis: latency = 2, error, idleMillis = 0 } = reply(now, process) ?? {};
      entries.push({ time: now, process, type: 'invoke', f: 'write', value: 1 });
      now += latency;
      const outcome = error === undefined ? ({ type: 'ok' } as const) : ({ type: 'fail', error } as const);
      entries.push({ time: now, process, f: 'write', value: 1, ...outcome });
      now += idleMillis;
    }
  const operations = entries
    .sort((a, b) => a.time - b.time)
    .map((entry, index) => ({ ...entry, index, time: entry.time * 1_000_000 }));
  const write = { access: 'write', requires: 'any-server', rejections: ['sold out'] } as const;
  return new History(withDeclarations(operations, { write }));
}
