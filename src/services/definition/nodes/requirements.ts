import { dirname } from 'node:path';
import { findPackage, hasProgram } from '../../support/machine.ts';
import type { Requirement } from './live-role.ts';

/** @throws TypeError unless every requirement names either a program or a package, and says how to install it */
export function checkRequirements(caller: string, requirements: unknown): void {
  const isRequirement = (given: unknown): boolean => {
    const fields = Object.entries(Object(given) as object);
    const names = fields
      .map(([name]) => name)
      .sort()
      .join();
    return (
      ['install,package', 'install,program'].includes(names) && fields.every(([, text]) => typeof text === 'string')
    );
  };
  if (!Array.isArray(requirements) || !requirements.every(isRequirement))
    throw new TypeError(
      `${caller}: requires must be a list of { program, install } or { package, install }, not ${JSON.stringify(requirements)}`,
    );
}

/** The requirements of a test file that are not installed, each with a command that installs it. */
export function missingRequirements(requirements: readonly Requirement[], file: string): readonly string[] {
  return [...new Set(requirements.flatMap((requirement) => describeMissing(requirement, dirname(file)) ?? []))];
}

/**
 * Converts an `apt-get install` command to `brew install` on macOS. Homebrew uses Debian's package names, minus the
 * `-server` suffix.
 */
function onThisSystem(install: string): string {
  return process.platform === 'darwin'
    ? install.replace(/^apt-get install (\S+?)(-server)?$/, 'brew install $1')
    : install;
}

/** Describes a missing requirement and how to install it. Returns undefined if it is already installed. */
export function describeMissing(requirement: Requirement, directory?: string): string | undefined {
  if ('program' in requirement)
    return hasProgram(requirement.program, directory)
      ? undefined
      : `${requirement.program} (${onThisSystem(requirement.install)})`;
  const isFound = [directory, process.cwd()].some((place) => findPackage(requirement.package, place) !== undefined);
  return isFound ? undefined : `package ${requirement.package} (${requirement.install})`;
}
