// Both versions of TypeScript provide a program named `tsc`, so `node_modules/.bin/tsc` may be either.
import { fileURLToPath } from 'node:url';
import { packageFile } from '../../src/support/package-files.ts';

/** TypeScript 7, which is about ten times faster. It checks types and emits the declarations. */
export const TSC: string = fileURLToPath(packageFile('node_modules/typescript-native/bin/tsc'));

/** TypeScript 6, whose API the lint tools need. The published types must compile with it too. */
export const TSC_6: string = fileURLToPath(packageFile('node_modules/typescript/bin/tsc'));
