import type { CallPoint, ExperimentRequest } from '../../checkers/atomicity/experiment.ts';
import { groupBy } from '../../support/group-by.ts';
import type { ActiveRequest, LoggedCall } from './attribution.ts';
import { isSamePoint } from './profile.ts';

/**
 * Learns the calls that an operation hands over to a worker, as by NOTIFY or a queue: those that follow a committed write, and
 * for which its reply does not wait. The next request may overtake them, and a worker may retry them at any later time.
 */
export class LateWork {
  /** For each operation, its late transactions and single calls, by the name of their first call. */
  readonly #units = new Map<string, Map<string, readonly CallPoint[]>>();

  get operations(): readonly string[] {
    return [...this.#units.keys()];
  }

  /** Learns from the requests of a trial. With two of them, only a held call has a certain owner. */
  learn(requests: readonly ActiveRequest[], hasEffects: boolean): void {
    // After one wrong guess, the two may have swapped their calls.
    const guessed = requests.flatMap(({ calls }) => calls.filter(({ isGuessed }) => isGuessed));
    const isLate = ({ outlastsReply, fate, atMillis }: LoggedCall): boolean =>
      outlastsReply === true &&
      (requests.length === 1 || (fate === 'held' && guessed.every((one) => one.atMillis > atMillis)));
    const writes = (unit: readonly LoggedCall[]): boolean => unit.some(({ call }) => call.kind === 'write');
    for (const { request, calls, expected } of requests) {
      const used = calls.filter(({ call: { kind } }) => kind === 'read' || kind === 'write' || kind === 'commit');
      const units = [...groupBy(used, ({ call }) => call.transaction ?? call).values()];
      const handover = units.findIndex(writes);
      // Reads that lead to no change, as those for a mail, may happen at any time.
      const end = hasEffects
        ? units.length
        : units.findLastIndex((unit) => writes(unit.filter(({ call }) => expected.includes(call.name)))) + 1;
      for (const unit of handover < 0 ? [] : units.slice(handover + 1, end)) {
        const { name, kind } = unit[0]!.call;
        // A rare background job is not among the expected calls.
        if (kind === 'commit' || !unit.some(isLate) || !expected.includes(name)) continue;
        const known = this.#units.get(request.operation) ?? new Map<string, readonly CallPoint[]>();
        const points = unit.map(({ call, occurrence }) => ({ name: call.name, occurrence }));
        const added = points.filter((point) => !this.includes(request, point));
        this.#units.set(request.operation, known.set(name, [...(known.get(name) ?? []), ...added]));
      }
    }
  }

  /** The names of the calls before which the work can wait without holding a lock. */
  startsOf({ operation }: ExperimentRequest): readonly string[] {
    return [...(this.#units.get(operation)?.keys() ?? [])];
  }

  includes({ operation }: ExperimentRequest, point: CallPoint): boolean {
    return [...(this.#units.get(operation)?.values() ?? [])].flat().some((one) => isSamePoint(one, point));
  }
}
