import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadCatalogue } from '../../../src/services/load-catalogue.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

test.each(['shop-fixed', 'shop/fixed'])(
  'a file cannot export %s beside shop-fixed, whose files it would overwrite',
  async (name) => {
    const file = join(temporaryFolder(), 'shop.mjs');
    const system = (named: string): string => `{ name: '${named}', mechanismsOf() {} }`;
    writeFileSync(file, `export const a = ${system(name)};\nexport const b = ${system('shop-fixed')};\n`);
    await expect(loadCatalogue([file])).rejects.toThrow('exports two systems named "shop-fixed"');
  },
);
