import { basename, dirname, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { variantName } from '../../definition/export-names.ts';
import { CODE_ROOT } from '../../support/package-files.ts';
import { quotedFlag, shellWord } from '../../support/shell-words.ts';
import type { TestOrigin } from '../definition/tests/test.ts';

/** The command that runs a test live. A bundled store is named by its folder. */
export function liveCommandOf({ file, exportName }: TestOrigin): string {
  const test = file.startsWith(fileURLToPath(CODE_ROOT)) ? basename(dirname(file)) : relative('.', file);
  return `npx capcheck live ${shellWord(test)}${exportName === 'default' ? '' : ` ${quotedFlag('--variant', variantName(exportName))}`}`;
}
