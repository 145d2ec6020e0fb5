import { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { unknownOperation } from '../core/operations/accesses.ts';
import { checkLinearizability } from './check-linearizability.ts';

/** Name of the spec for a single key. */
export const REGISTER_SPEC = 'register';

/** The anomalies that a linearizability check of registers reports. */
export const REGISTER_ANOMALIES: Guarantee['anomalies'] = {
  'stale-read': 'A read returned a value that had already been overwritten when the read began.',
  'thin-air-read': 'A read returned a value that the register did not hold at any time during the read.',
  'aborted-read': 'A read returned the value of a write that had failed.',
  'future-read': 'A read returned a value before its write began.',
  'lost-update': 'An update was overwritten by another update that had not seen it.',
  'non-linearizable': 'No order of the operations explains what they returned.',
};

/** The names (`f`) of a system's register operations, whose values are `[key, value]`. */
export interface RegisterNames {
  /** Default: `read`. */
  readonly read?: string;
  /** Default: `write`. */
  readonly write?: string;
  /** Operations that do not touch the registers. Any operation that is not listed at all is an error. */
  readonly ignore?: readonly string[];
}

/**
 * Guarantees that each key is a linearizable read/write register. Unlike {@link linearizable}, this guarantee accepts
 * the system's own operation names, and is vacuous unless a read overlapped a write.
 *
 * @example
 * ```ts
 * import { linearizableRegisters } from 'capcheck';
 *
 * const guarantees = [linearizableRegisters({ read: 'get', write: 'put', ignore: ['ping'] })];
 * ```
 */
export function linearizableRegisters({ read = 'read', write = 'write', ignore = [] }: RegisterNames = {}): Guarantee {
  const isOfRegister = (operation: Operation): boolean => {
    if (typeof operation.process === 'string') return false;
    if (operation.f === read || operation.f === write) return true;
    if (ignore.includes(operation.f)) return false;
    throw unknownOperation(operation, [read, write]);
  };
  const renamed = (operation: Operation): Operation => {
    const f = operation.f === read ? 'read' : 'write';
    return f === operation.f ? operation : { ...operation, f };
  };
  const registersOf = ({ operations }: History): History => new History(operations.filter(isOfRegister).map(renamed));
  return {
    name: 'linearizable-registers',
    property: { name: 'linearizability', of: 'single keys' },
    promise: 'Each read or write of a key behaves as if it took effect at one instant between its call and its return.',
    evidence: 'black-box',
    isPrefixClosed: true,
    anomalies: REGISTER_ANOMALIES,
    registersOf,
    check: (history) =>
      checkLinearizability(registersOf(history), {
        spec: REGISTER_SPEC,
        independent: true,
        requireConcurrency: true,
      }),
  };
}
