import type { History } from '../../../history/history.ts';
import { isFields } from '../../../history/text/values.ts';

interface DeploymentEvent {
  readonly nanos: number;
  readonly where: string;
  readonly text: string;
}

/** The end of each graceful shutdown, and each start of a second version. */
export function deploymentEvents(history: History): readonly DeploymentEvent[] {
  const eventsOf = (f: string, describe: (value: Readonly<Record<string, unknown>>) => string): DeploymentEvent[] =>
    history
      .observations(f)
      .flatMap(({ time, process, value }) =>
        isFields(value) ? [{ nanos: time, where: String(process), text: describe(value) }] : [],
      );
  return [
    ...eventsOf('shutdown', ({ code, killed }) =>
      killed === true ? 'The grace period is over.' : `The process ends after SIGTERM, with code ${String(code)}.`,
    ),
    ...eventsOf('upgrade', ({ to }) => `Version 2 starts: ${String(to)}`),
  ];
}

/** Returns a function that labels a host name with the version running at a given time, if the host has two. */
export function versionedNames(history: History): (host: string, nanos: number) => string {
  const upgrades = new Map(
    history
      .observations('upgrade')
      .toReversed()
      .map(({ process, time }) => [process, time]),
  );
  return (host, nanos) => (upgrades.has(host) ? `${host} (v${nanos < upgrades.get(host)! ? 1 : 2})` : host);
}
