// Fixtures, threads and child processes use the build, so it must match the sources that the tests import.
import type { TestProject } from 'vitest/node';
import { refreshBuild } from '../src/support/fresh-build.ts';

export function setup(project: TestProject): void {
  refreshBuild();
  project.onTestsRerun(refreshBuild);
}
