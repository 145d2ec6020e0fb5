import { locate } from '../../../history/history-error.ts';
import { Intake } from '../../../history/intake.ts';
import type { OperationRecord } from '../../../history/read.ts';
import type { LinearizabilityOptions } from '../../linearizability/check-linearizability.ts';
import { linearizable } from '../../linearizability/linearizable.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Monitor, OperationMonitor } from './monitor.ts';

/**
 * Creates a monitor, which checks a history as it is recorded, without storing it. As in a history file, an entry needs
 * only `process`, `type` and `f`, and clients may be named. See docs/how-to/online.md.
 *
 * @param checked options for `checkLinearizability`, or a guarantee with an `online` check
 * @throws TypeError if the guarantee needs the complete history
 * @experimental
 * @example
 * ```ts
 * import { assertHolds, createMonitor, type OperationRecord } from 'capcheck';
 *
 * async function watch(records: AsyncIterable<OperationRecord>) {
 *   const monitor = createMonitor({ spec: 'cas-register', independent: true });
 *   for await (const record of records) if (monitor.add(record)) break;
 *   assertHolds(monitor.end());
 * }
 * ```
 */
export function createMonitor(
  checked: Guarantee | (LinearizabilityOptions & { readonly independent?: boolean }),
): Monitor<OperationRecord> {
  const { name, online } = 'spec' in checked ? linearizable(checked) : checked;
  if (online === undefined)
    throw new TypeError(
      `the guarantee ${name} needs the whole history, so it cannot be monitored. Record the history and pass it to the guarantee's check()`,
    );
  const monitor = new OperationMonitor(online.start());
  const intake = new Intake({ renumber: true, independent: false });
  return {
    add(entry) {
      const operation = intake.sequence.nextIndex;
      try {
        return monitor.add(intake.accept(entry));
      } catch (error) {
        throw locate(error, { operation });
      }
    },
    check: () => monitor.check(),
    end: () => monitor.end(),
    get warning() {
      return monitor.warning;
    },
  };
}
