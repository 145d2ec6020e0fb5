// Tracks the locks, version checks and unique keys that the trials used. If no race made one of them act, the test
// says nothing about the bug that it prevents.
import { clipped } from '../../../history/text/plain-text.ts';
import { checksOldValue, includes, isDenied } from '../checker/call-log.ts';
import { isPoll } from '../checker/experiment.ts';
import { cellAfter, type MaskedRow } from '../checker/outcome.ts';
import type { Specification } from '../checker/specification.ts';
import { JOBS } from '../checker/trial.ts';
import type { TrialResult } from '../scheduler/trial-run.ts';
import { overlap } from './conflicts.ts';
import type { DataCall } from './data-call.ts';
import type { ServiceUnderTest } from './service-under-test.ts';

const MAX_CALL_LENGTH = 100;
const REDIS_LOCK = /^(SETNX |SET .* NX\b)/i;

export class Safeguards {
  readonly #service: ServiceUnderTest;
  /** Whether each lock and condition was contested. */
  readonly #checks = new Map<string, boolean>();
  /** The tables that got inserts, and whether two inserts collided in a race. */
  readonly #tables = new Map<string, { readonly host: string; readonly hasCollided: boolean }>();

  constructor(service: ServiceUnderTest) {
    this.#service = service;
  }

  add({ trial, runs }: TrialResult): void {
    const isRace = trial.experiment.kind === 'race';
    const calls = runs
      .flatMap((run) => (isPoll(run.actor) && !run.actor.hasWritten ? [] : run.calls))
      .filter(({ reads }) => !reads.some((table) => table.startsWith(JOBS)));
    const losers = (isRace ? runs.flatMap((run) => run.calls) : []).filter(
      (call) => call.fate === 'blocked' || call.reply?.isError === true || isDenied(call),
    );
    for (const call of calls) {
      const kind = kindOfCheck(call);
      if (kind === undefined) continue;
      // A lock also acts by blocking another statement, and a WATCH by aborting the transaction after it.
      const isCause = ({ name, reads, writes }: DataCall): boolean =>
        name === call.name || (call.locks === true && overlap(call.reads, [...reads, ...writes]));
      const name = `the ${kind} in ${clipped(call.name, MAX_CALL_LENGTH)}`;
      this.#checks.set(name, this.#checks.get(name) === true || losers.some(isCause));
    }
    for (const call of calls.filter(({ inserts }) => inserts))
      for (const table of call.writes) {
        const added = trial.changes.filter((change) => change.before === null && includes([table], change.table));
        const senders = runs.filter((run) => run.calls.some(({ name }) => name === call.name));
        const hasUpdated = isRace && call.assigns !== undefined && added.length < senders.length;
        const hasCollided = this.#tables.get(table)?.hasCollided === true || losers.includes(call) || hasUpdated;
        this.#tables.set(table, { host: call.to, hasCollided });
      }
  }

  /** See `Limits.safeguards`. */
  list(specification: Specification): Record<string, boolean> {
    const rows = specification.plainRuns.flatMap((run) => specification.outcomeOf(run).rows);
    const keys = [...this.#tables].flatMap(([table, { host, hasCollided }]) => {
      const added = rows.filter(({ change }) => change.before === null && includes([table], change.table));
      // An id that the service or its store generates is not a safeguard. A random value from the client may be one.
      const isId = (row: MaskedRow, column: string): boolean =>
        cellAfter(row, column).generated.some(({ kind }) => kind === 'id' || row.change.key.includes(column));
      const isChosen = (columns: readonly string[]): boolean =>
        added.some((row) => !columns.some((column) => isId(row, column)));
      return (this.#service.capabilitiesOf(host).catalogue?.uniqueKeysOf(table) ?? [])
        .filter(isChosen)
        .map((columns) => [`the unique key (${columns.join(', ')}) of ${table}`, hasCollided] as const);
    });
    return Object.fromEntries([...this.#checks, ...keys]);
  }
}

function kindOfCheck(call: DataCall): 'lock' | 'condition' | undefined {
  if (call.locks ? !/unlock|release_/i.test(call.name) : REDIS_LOCK.test(call.text)) return 'lock';
  return checksOldValue(call) ? 'condition' : undefined;
}
