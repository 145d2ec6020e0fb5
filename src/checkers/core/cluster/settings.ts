import type { History } from '../../../history/history.ts';
import { HistoryError, show } from '../../../history/history-error.ts';

/**
 * A numeric setting of the run's plan, such as a lifetime or a quorum size. A run records its settings before any node
 * starts, in the field `settings` of the nemesis event `topology`, so a bug of the system cannot change a limit that a
 * check takes from here.
 *
 * @param absent the value if the plan has no such setting
 * @throws HistoryError if the setting is not a number, or is missing and there is no `absent`
 */
export function plannedSetting(history: History, name: string, absent?: number): number {
  const recorded = history.nemesis().find(({ f }) => f === 'topology');
  const value: unknown = Reflect.get(Object(recorded?.['settings']), name) ?? absent;
  if (typeof value === 'number') return value;
  const found = value === undefined ? 'it is missing' : `found ${show(value)}`;
  throw new HistoryError(`expected a number for the setting ${name} in the topology event, but ${found}`, {
    ...(recorded && { operation: recorded.index }),
    field: 'settings',
  });
}
