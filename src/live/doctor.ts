import { LIVE_FAULTS } from './faults.ts';
import { findPackage, hasProgram } from './machine.ts';
import { whyNoNamespaces } from './namespaces.ts';
import type { Requirement, Store } from './store.ts';

/** Missing requirements of a store or a fault, each with a command that installs it. */
export function missingFor({ requires = [] }: { readonly requires?: readonly Requirement[] }): readonly string[] {
  return requires
    .filter((requirement) => !isInstalled(requirement))
    .map((missing) => `${'program' in missing ? missing.program : `package ${missing.package}`} (${missing.install})`);
}

function isInstalled(requirement: Requirement): boolean {
  return 'package' in requirement ? findPackage(requirement.package) !== undefined : hasProgram(requirement.program);
}

/**
 * Checks this machine: one line about network namespaces, one for each fault that it doesn't support, and one for each
 * store, with its missing requirements and settings.
 */
export function examine(stores: readonly Store[]): readonly string[] {
  const reason = whyNoNamespaces();
  const networks =
    reason === undefined
      ? 'network namespaces: yes'
      : `network namespaces: no, ${reason}; using loopback proxies instead`;
  const faults = LIVE_FAULTS.flatMap((fault) => {
    const missing = missingFor(fault);
    return missing.length === 0 ? [] : [`fault ${fault.kind}: no, missing ${missing.join(', ')}`];
  });
  const lines = stores.map((store) => {
    const missing = missingFor(store);
    const settings = Object.entries(store.settings ?? {}).map(
      ([setting, { description, expect }]) => `  --setting ${setting}: ${description} (${expect})`,
    );
    return [`${store.name}: ${missing.length === 0 ? 'yes' : `no, missing ${missing.join(', ')}`}`, ...settings];
  });
  return [networks, ...faults, ...lines.flat()];
}
