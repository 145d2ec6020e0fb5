import { expect, test } from 'vitest';
import type { TaskOffer } from '../../../../src/models/cadence/servers/messages.ts';
import { Worker } from '../../../../src/models/cadence/servers/worker.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Message, Request } from '../../../../src/simulation/request.ts';
import { clusterOf } from '../../../helpers/cluster.ts';
import { PROVIDER } from '../../../../src/models/cadence/servers/config.ts';

const CHARGE: TaskOffer = {
  kind: 'activity',
  workflow: 'trip',
  run: 1,
  number: 1,
  attempt: 1,
  activity: 'charge',
  input: null,
  details: null,
};

test.each([
  [[true], 'paid'],
  [[false], 'no funds'],
  [[undefined, undefined, true], 'paid'],
])('after an unrecognized response, a worker checks the ledger: the answers %j mean "%s"', (answers, result) => {
  const offers = [CHARGE];
  let lookUps = 0;
  const completions: Message[] = [];
  const start = (host: Host<Message>): void => {
    if (host.name === 'worker') new Worker({ host, hosts: ['history'] }).start();
  };
  const receive = (request: Request): void => {
    const { message } = request;
    if (message.kind === 'poll-task' && offers.length > 0) request.reply(offers.pop());
    if (message.kind === 'charge') request.reply('charge was closed');
    const isInLedger = message.kind === 'look-up-charge' ? answers[lookUps++] : undefined;
    if (isInLedger !== undefined) request.reply(isInLedger);
    if (message.kind !== 'complete-activity') return;
    completions.push(message);
    request.reply({ status: 'done' });
  };
  const simulation = clusterOf({ start, receive }, { names: ['worker', 'history', PROVIDER] });
  simulation.start();
  simulation.kernel.runUntil(1_000_000);
  expect(completions).toMatchObject([{ workflow: 'trip', result }]);
});
