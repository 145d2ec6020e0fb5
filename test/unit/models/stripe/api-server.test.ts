import { expect, test } from 'vitest';
import { ApiServer } from '../../../../src/models/stripe/servers/api-server.ts';
import {
  CARD_NETWORK,
  CONFIG,
  KEY_LEASE_MICROS,
  SWEEP_DELAY_MICROS,
} from '../../../../src/models/stripe/servers/config.ts';
import { type ClaimArgument, Keys } from '../../../../src/models/stripe/servers/keys.ts';
import type { SweepDue } from '../../../../src/models/stripe/servers/messages.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Message, Request } from '../../../../src/simulation/request.ts';
import { clusterOf } from '../../../helpers/cluster.ts';
import { Database } from '../../../helpers/models/database.ts';
import type { Transact } from '../../../../src/models/stripe/servers/procedures.ts';

const order = { type: 'charge', key: 'order-1', merchant: 'm', card: 'c', amount: 100 } as const;

/**
 * Whether the completer calls the card network for a stalled payment whose key is kept, or deleted before the claim.
 */
function movesMoney(key: 'kept' | 'forgotten'): boolean {
  const swept = new Database();
  const first = { key: order.key, order, request: 'r', attempt: 'first', isCompleting: false };
  swept.perform((tx) => new Keys({ tx, now: 0, config: CONFIG }).claim(first));
  const claimed = key === 'kept' ? swept : new Database();
  const perform = ({ procedure, argument }: Transact): unknown =>
    procedure === 'sweep-keys'
      ? swept.perform((tx) => new Keys({ tx, now: KEY_LEASE_MICROS, config: CONFIG }).sweep())
      : claimed.perform((tx) =>
          new Keys({ tx, now: KEY_LEASE_MICROS, config: CONFIG }).claim(argument as ClaimArgument),
        );
  let isAsked = false;
  let api: ApiServer | undefined;
  const receive = (request: Request, host: Host<Message>): void => {
    if (host.name === CARD_NETWORK) isAsked = true;
    else if (host.name === 'api') api?.receive(request as Request<SweepDue>);
    else request.reply({ status: 'committed', result: perform(request.message as Transact) });
  };
  const limits = { requestsPerSecond: 100, burst: 100, concurrentRequests: 100 };
  const start = (host: Host<Message>): void => {
    if (host.name === 'database') host.send('api', { kind: 'sweep-due' });
    if (host.name !== 'api') return;
    api = new ApiServer({ host, databases: ['database'], limits, takesReversals: true });
    api.start();
  };
  const simulation = clusterOf({ start, receive }, { names: ['api', 'database', CARD_NETWORK] });
  simulation.start();
  simulation.kernel.runUntil(2 * SWEEP_DELAY_MICROS);
  return isAsked;
}

test('the completer continues a stalled payment, but does not begin one again whose key is forgotten', () => {
  expect(movesMoney('kept')).toBe(true);
  expect(movesMoney('forgotten')).toBe(false);
});
