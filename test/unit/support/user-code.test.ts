import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { importFile } from '../../../src/support/user-code.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

test.each([
  ['post', 'http.post'],
  ['set as elements', 'workloads.set'],
  ['invariat', 'invariant'],
])('an import of %s is refused before it is used', async (name, suggestion) => {
  const path = join(temporaryFolder(), 'test.ts');
  writeFileSync(path, `import { defineTest, type Plan, ${name} } from 'capcheck';`);
  await expect(importFile(path)).rejects.toThrow(`Did you mean "${suggestion}"?`);
});
