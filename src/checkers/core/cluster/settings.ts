import type { History } from '../../../history/history.ts';
import { HistoryError, show } from '../../../history/history-error.ts';

/**
 * Reads a numeric setting from the run's plan, such as a lifetime or a quorum size. Settings are recorded in the
 * `topology` nemesis event before any node starts, so a bug in the system under test cannot change the limits that it
 * is checked against.
 * @param absent the default value, used if the plan lacks the setting
 * @throws HistoryError if the setting is not a number, or is missing and has no default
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
