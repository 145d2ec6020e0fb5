import type { Bug } from './bug.ts';

export const CADENCE: readonly Bug[] = [
  {
    bug: 'a repeated start runs a completed workflow again',
    file: 'cadence/servers/history-server.ts',
    right: '({ run, startRequest }) => {\n          if (run === 0)',
    wrong: '({ run, startRequest, isClosed }) => {\n          if (run === 0 || isClosed)',
  },
  {
    bug: 'continue-as-new drops signals that the code has not consumed',
    file: 'cadence/servers/workflows.ts',
    right: 'isQuiet && ',
    wrong: '',
  },
  {
    bug: 'workflow code ignores a signal and waits for its timer',
    file: 'cadence/servers/workflows.ts',
    right: "context.signal('trip-completed'), ",
    wrong: '',
  },
  {
    bug: 'the request ids of signals are forgotten at continue-as-new',
    variant: 'signal-ids-per-run',
  },
  {
    bug: 'a timer of an earlier run fires in the next run',
    set: 'recovery',
    file: 'cadence/servers/shard.ts',
    right: ' && execution.run === run',
    wrong: '',
  },
  {
    bug: 'a timed-out look-up of a charge counts as not paid',
    set: 'recovery',
    file: 'cadence/servers/worker.ts',
    right: 'if (isPaid !== undefined) ',
    wrong: '',
  },
];
