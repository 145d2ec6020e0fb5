import type { ExpiryLimits } from '../../../../src/models/dynamodb/checks/timely-expiry.ts';
import type { History, Invocation } from '../../../../src/history/history.ts';

const NANOS_PER_MICRO = 1000;

interface Put {
  readonly token: unknown;
  readonly lifeMicros: number;
}

const endOf = ({ completion, outcome }: Invocation): number =>
  outcome === 'ok' ? (completion?.index ?? Infinity) : Infinity;
const expiryOf = ({ invoke }: Invocation): number => invoke.time + (invoke.value as Put).lifeMicros * NANOS_PER_MICRO;

/**
 * Whether a session was gone or readable at the wrong time, or stored for too long: looks at every write that a read may
 * have found, which is each one that no later write had certainly replaced. All operations are on one session.
 */
export function isUntimely(history: History, limits: ExpiryLimits): boolean {
  const error = limits.clockErrorMicros * NANOS_PER_MICRO;
  const puts = history.of('put-session').filter(({ outcome }) => outcome !== 'fail');
  const isReplaced = (put: Invocation, by: number): boolean =>
    puts.some((other) => endOf(put) < other.invoke.index && endOf(other) < by);
  const isWrong = (read: Invocation): boolean => {
    const { value } = read.completion ?? read.invoke;
    const { token } = value as { readonly token: unknown };
    const found = puts.find(({ invoke }) => (invoke.value as Put).token === token);
    if (token !== null) return found !== undefined && expiryOf(found) + error < read.invoke.time;
    if (!puts.some((put) => endOf(put) < read.invoke.index)) return false;
    return puts
      .filter((put) => put.invoke.index < endOf(read) && !isReplaced(put, read.invoke.index))
      .every((put) => expiryOf(put) - error > (read.completion?.time ?? 0));
  };
  const healed = history.nemesis().find(({ f }) => f === 'heal')?.time ?? 0;
  const isKept = history.observations('replica-state').some(({ time, value }) => {
    const { keys } = value as { readonly keys: Readonly<Record<string, { readonly siblings: readonly unknown[] }>> };
    const stored = Object.values(keys).flatMap(({ siblings }) => siblings);
    return puts.some(
      (put) =>
        stored.includes((put.invoke.value as Put).token) &&
        time > Math.max(expiryOf(put), healed) + limits.deletedWithinMicros * NANOS_PER_MICRO,
    );
  });
  return isKept || history.of('get-session').some((read) => read.outcome === 'ok' && isWrong(read));
}
