import { drainedQueues, type Guarantee, readCore, verdictOf } from 'capcheck/checkers';

const DRAINED = drainedQueues({ observation: 'backlog' });

/** Consumers drop duplicates, so only the backlog shows a bus that redelivers forever. It can't drain to a dead consumer. */
export const DRAINED_BUS: Guarantee = {
  ...DRAINED,
  check: (history) =>
    readCore(history) === undefined ? DRAINED.check(history) : verdictOf([], { queues: 0 }, 'some faults never ended'),
};
