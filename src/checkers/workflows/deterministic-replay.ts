import { sameValue } from '../../history/canonical.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { fieldsOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { commandsOf, readWorkflows, runsOf } from './workflow-history.ts';

export const DETERMINISTIC_REPLAY: Guarantee = {
  name: 'deterministic-replay',
  promise: 'Workflow code that is run again against its history asks for the same as before, contents included.',
  anomalies: {
    'non-deterministic-code': 'Workflow code asked for something else than it had asked for before.',
  },
  check: checkDeterministicReplay,
};

const SHAPE = '{ workflow, run, decisions: [{ position, at, commands }, …] }';

/** The commands that the code issued when a worker replayed the decision at this position and time of a run. */
interface Replayed {
  readonly position: number;
  readonly at: unknown;
  readonly commands: readonly unknown[];
}

/**
 * Compares the commands that workers got in each replay with those in the last read of the workflow's history. A
 * decision that this read lacks is a matter of `single-history`. O(replayed commands + events).
 */
export function checkDeterministicReplay(history: History): Verdict {
  const findings = new Findings();
  const last = new Map(readWorkflows(history).map((reading) => [reading.workflow, reading]));
  const known = new Map([...last].map(([workflow, { read, events }]) => [workflow, { read, runs: runsOf(events) }]));
  let replayed = 0;
  for (const stated of history.observations('replayed')) {
    const { workflow, run, decisions } = replayOf(stated);
    const found = known.get(workflow);
    for (const { position, at, commands } of decisions) {
      const event = found?.runs[run - 1]?.[position];
      if (found === undefined || event === undefined || event.at !== at) continue;
      replayed++;
      const recorded = commandsOf(event);
      // The first comparison is much cheaper, and nearly always decides.
      if (JSON.stringify(commands) === JSON.stringify(recorded) || sameValue(commands, recorded)) continue;
      const differing = commands.findIndex((command, nth) => !sameValue(command, recorded[nth]));
      const nth = differing < 0 ? commands.length : differing;
      const [now, before] = [nameOf(commands[nth]), nameOf(recorded[nth])];
      findings.add('non-deterministic-code', () => ({
        message: `The code of ${workflow} asked for ${now} (observation ${stated.index}), where its history has ${before}${now === before ? ' with other contents' : ''}, in event ${position}.`,
        operations: [stated.index, ...indicesOf(found.read)],
      }));
    }
  }
  return verdictOf(findings.all(), { replayed }, replayed === 0 ? 'no decision was replayed' : undefined);
}

function replayOf(stated: Operation): { workflow: string; run: number; decisions: readonly Replayed[] } {
  const { workflow, run, decisions } = fieldsOf(stated, SHAPE);
  if (
    typeof workflow === 'string' &&
    typeof run === 'number' &&
    Array.isArray(decisions) &&
    decisions.every(isReplayed)
  )
    return { workflow, run, decisions };
  throw new HistoryError(`${show(stated.value)} is no replay; expected ${SHAPE}`, {
    operation: stated.index,
    field: 'value',
  });
}

function isReplayed(decision: unknown): decision is Replayed {
  const { position, commands } = (decision ?? {}) as Partial<Replayed>;
  return typeof position === 'number' && Array.isArray(commands);
}

/** Names a command: `start-timer 1`, `schedule-activity charge`; `nothing` if it is missing on one side. */
function nameOf(command: unknown): string {
  const { type, activity, number } = (command ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof type !== 'string') return 'nothing';
  const which = activity ?? number;
  return typeof which === 'string' || typeof which === 'number' ? `${type} ${which}` : type;
}
