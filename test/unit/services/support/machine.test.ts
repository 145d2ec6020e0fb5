import { join } from 'node:path';
import { expect, test } from 'vitest';
import { hasProgram } from '../../../../src/services/support/machine.ts';
import { writeProject } from '../../../helpers/project.ts';

test('a required file need not be executable, but must exist', () => {
  const folder = writeProject({ 'provider.so': '' });
  expect(['provider.so', 'other.so'].map((name) => hasProgram(join(folder, name)))).toEqual([true, false]);
});
