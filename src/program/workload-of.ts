import { ModuleError } from '../search/user-code.ts';
import { MICROS_PER_MILLI } from '../units.ts';
import type { ProgramOptions } from './options.ts';
import { maelstromWorkload, WORKLOAD_OPTIONS } from './workloads/catalogue.ts';
import type { ProgramWorkload } from './workloads/program-workload.ts';

/**
 * The Maelstrom workload that the options name.
 *
 * @param label the name of an option in error messages
 * @throws as `maelstromWorkload` and `refuseUnreadOptions`
 */
export function workloadOf(options: ProgramOptions, label: (option: string) => string): ProgramWorkload {
  const workload = maelstromWorkload(options.workload, {
    ...options,
    latencyMicros: options.latency * MICROS_PER_MILLI,
  });
  refuseUnreadOptions(options, WORKLOAD_OPTIONS[options.workload]!, label);
  return workload;
}

/** @throws ModuleError for an option of other workloads that is not in `read` */
export function refuseUnreadOptions(
  options: ProgramOptions,
  read: readonly string[],
  label: (option: string) => string,
): void {
  for (const option of Object.keys(options).filter((given) => !read.includes(given))) {
    const readers = Object.entries<readonly string[]>(WORKLOAD_OPTIONS).filter(([, names]) => names.includes(option));
    if (readers.length > 0)
      throw new ModuleError(
        `${label(option)} does not apply to the workload ${options.workload}, only to ${readers.map(([name]) => name).join(', ')}; remove it.`,
      );
  }
}
