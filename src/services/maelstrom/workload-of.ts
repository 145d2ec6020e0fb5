import { ModuleError } from '../../support/module-error.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import { MAELSTROM_WORKLOADS } from '../../workloads/catalogue/maelstrom-names.ts';
import type { ProgramOptions } from './options.ts';
import { maelstromWorkload, optionsReadBy } from './workloads/catalogue.ts';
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
  refuseUnreadOptions(options, optionsReadBy(options.workload), label);
  return workload;
}

/** @throws ModuleError if a workload-specific option is set but not listed in `read` */
export function refuseUnreadOptions(
  options: ProgramOptions,
  read: readonly string[],
  label: (option: string) => string,
): void {
  for (const option of Object.keys(options).filter((given) => !read.includes(given))) {
    const readers = MAELSTROM_WORKLOADS.filter((name) => optionsReadBy(name).includes(option));
    if (readers.length > 0)
      throw new ModuleError(
        `${label(option)} does not apply to the workload ${options.workload}, only to ${readers.join(', ')}; remove it.`,
      );
  }
}
