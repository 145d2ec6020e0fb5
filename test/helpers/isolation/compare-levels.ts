import type { Verdict } from '../../../src/checkers/core/verdict.ts';
import { checkIsolation } from '../../../src/checkers/isolation/check-isolation.ts';
import {
  baseOf,
  impliedLevels,
  type IsolationLevel,
  isolationLevels,
  respectedOrderOf,
} from '../../../src/checkers/isolation/level.ts';
import type { TransactionKind } from '../../../src/checkers/isolation/transactions.ts';
import { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';
import { microsOf } from './cited.ts';
import { decideByDefinition } from './oracle.ts';
import { replaySerialOrder } from './replay-serial-order.ts';
import { validateListCycle } from './validate-cycle.ts';
import { validateRegisterCycle } from './validate-register-cycle.ts';

/** Compares the checker with the oracle at every level, and validates its serial orders and cycles. */
export class LevelComparison {
  /** For each level, the number of histories that it allows and forbids. */
  readonly levels = new Map(isolationLevels.map((level) => [level, { holds: 0, violated: 0 }]));
  /** Each disagreement, with its history. */
  readonly problems: string[] = [];
  histories = 0;
  orders = 0;
  cycles = 0;
  readonly #check: typeof checkIsolation;

  constructor(check: typeof checkIsolation = checkIsolation) {
    this.#check = check;
  }

  /** Requests the levels in turn, because the requested one is decided first and by itself. */
  add(operations: readonly Operation[], workload: TransactionKind): void {
    const level = isolationLevels[this.histories++ % isolationLevels.length]!;
    const history = new History(operations);
    const verdict = this.#check(history, { level, workload, allLevels: true });
    const problem = this.#compare(history, level, verdict) ?? this.#validate(history, level, verdict);
    if (problem === undefined) return;
    const lines = operations.map(({ process, type, value }) => JSON.stringify({ process, type, f: 'txn', value }));
    this.problems.push([`${workload} at ${level}: ${problem}`, ...lines].join('\n'));
  }

  #compare({ operations }: History, requested: IsolationLevel, verdict: Verdict): string | undefined {
    if (verdict.verdict === 'vacuous') {
      const steps = operations.filter(({ type }) => type === 'ok').flatMap((one) => microsOf(one));
      const hasRead = steps.some(([f]) => f === 'r');
      const hasEffect = steps.some(([f, , value]) => f !== 'r' || [value ?? []].flat().length > 0);
      return hasRead && hasEffect ? 'vacuous despite a read and a write that took effect' : undefined;
    }
    if (verdict.verdict === 'unknown' || verdict.levels === undefined) return `${verdict.verdict} without levels`;
    const strongest = verdict.levels.strongest as readonly IsolationLevel[];
    const refuted = verdict.levels.refuted as readonly IsolationLevel[];
    const allowed = decideByDefinition(operations);
    for (const [level, counts] of this.levels) {
      const holds = strongest.some((held) => impliedLevels(held).has(level));
      if (holds === refuted.some((weaker) => impliedLevels(level).has(weaker)))
        return `${level} both holds and is refuted, or neither`;
      if (level === requested && holds !== (verdict.verdict === 'holds')) return 'the verdict contradicts its levels';
      if (!allowed.has(level) && baseOf(level) === 'read-uncommitted') continue;
      if (holds !== allowed.get(level))
        return `${level} ${holds ? 'holds, but the definition forbids' : 'is refuted, but the definition allows'} it`;
      counts[holds ? 'holds' : 'violated']++;
    }
    return undefined;
  }

  #validate(history: History, level: IsolationLevel, verdict: Verdict): string | undefined {
    if (verdict.verdict === 'holds' && baseOf(level) === 'serializable') {
      if (verdict.certificate?.kind !== 'serial-order') return 'the serial order is missing';
      this.orders++;
      return replaySerialOrder(history, verdict.certificate.operations, respectedOrderOf(level) === 'realtime');
    }
    const hasLists = history.operations.some((one) => microsOf(one).some(([f]) => f === 'append'));
    for (const anomaly of verdict.verdict === 'violated' ? verdict.anomalies : []) {
      if (anomaly.cycle === undefined) continue;
      this.cycles++;
      const problem = (hasLists ? validateListCycle : validateRegisterCycle)(history, anomaly);
      if (problem !== undefined) return `${anomaly.kind}: ${problem}`;
    }
    return undefined;
  }
}
