// Checks a test's invariants at the end of each trial. Each trial is a small history of its own.
import type { Verdict } from '../../../checkers/core/verdict.ts';
import { withDeclarations } from '../../../history/declarations.ts';
import { History } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { MICROS_PER_MILLI, NANOS_PER_MICRO } from '../../../support/units.ts';
import { FINAL_QUERY, finalQueriesOf, performQuery } from '../../definition/tests/final-queries.ts';
import type { ServiceTest } from '../../definition/tests/test.ts';
import type { Trial } from '../checker/trial.ts';
import type { Environment } from './environment.ts';

/** A position in a trial's own history would be mistaken for one in the run's history. */
const POSITION = / \((?:operation|observation)s? \d[^)]*\)/g;

export class Invariants {
  readonly #test: ServiceTest;
  readonly #setup: unknown;
  readonly #environment: Environment;
  #entries: Operation[] = [];
  /** Each invariant's verdicts in all trials so far. */
  readonly #verdicts: ReadonlyMap<string, Verdict[]>;

  constructor(test: ServiceTest, setup: unknown, environment: Environment) {
    this.#test = test;
    this.#setup = setup;
    this.#environment = environment;
    this.#verdicts = new Map(test.guarantees.map(({ name }) => [name, []]));
  }

  get names(): readonly string[] {
    return [...this.#verdicts.keys()];
  }

  /** Starts the history of the next trial. */
  begin(): void {
    this.#entries = [];
    this.record({ process: 'nemesis', type: 'info', f: 'setup', value: this.#setup ?? null });
  }

  record(entry: Pick<Operation, 'process' | 'type' | 'f' | 'value'> & Readonly<Record<string, unknown>>): void {
    const time = Math.round(this.#environment.nowMillis() * MICROS_PER_MILLI) * NANOS_PER_MICRO;
    this.#entries.push({ ...entry, index: this.#entries.length, time });
  }

  /**
   * Performs the invariants' queries, and checks the trial's history.
   *
   * @throws InvalidTestError if an invariant or its query is invalid
   */
  async check(): Promise<Pick<Trial, 'brokenInvariants'>> {
    const { guarantees, workload } = this.#test;
    if (guarantees.length === 0) return {};
    for (const planned of finalQueriesOf(this.#test)) {
      const result = await performQuery(planned, this.#test.timeoutMillis);
      this.record({ process: planned.host, type: 'info', f: FINAL_QUERY, value: { ...planned.query, ...result } });
    }
    const classes = Object.keys(workload.operations).map(
      (f) => [f, { access: 'write', requires: 'dependency' }] as const,
    );
    const history = new History(withDeclarations(this.#entries, Object.fromEntries(classes)));
    const broken = guarantees.flatMap(({ name, check }) => {
      const verdict = check(history);
      this.#verdicts.get(name)!.push(verdict);
      return verdict.verdict === 'violated'
        ? [[name, verdict.anomalies[0].message.replaceAll(POSITION, '')] as const]
        : [];
    });
    return broken.length === 0 ? {} : { brokenInvariants: Object.fromEntries(broken) };
  }

  /** The invariants that some trial left undecided, or that no trial could have broken. */
  describeGaps(): readonly string[] {
    return [...this.#verdicts].flatMap(([name, verdicts]) => {
      const unknown = verdicts.find((one) => one.verdict === 'unknown');
      if (unknown !== undefined) {
        const [, missing] = /^no final (\S+)/.exec(unknown.reason) ?? [];
        const isUnlisted = missing !== undefined && !this.#test.workload.atomic!.final.includes(missing);
        const advice = isUnlisted ? `. Add ${missing} to the option "final"` : '';
        return [`the invariant ${name} could not be checked in a trial: ${unknown.reason}${advice}`];
      }
      const reads = verdicts.flatMap((one) => Object.entries(('reads' in one && one.reads) || {}));
      const found = new Set(reads.flatMap(([key, result]) => (result === true ? [key] : [])));
      const absent = reads.flatMap(([key, result]) => (result === true || found.has(key) ? [] : [result]));
      const vacuous = verdicts.filter((one) => one.verdict === 'vacuous');
      return (vacuous.length === verdicts.length ? vacuous.map(({ reason }) => reason) : absent).slice(0, 1);
    });
  }
}
