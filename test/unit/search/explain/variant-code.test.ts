import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { variantChanges } from '../../../../src/search/explain/compare-code.ts';
import { ALL_SYSTEMS } from '../../../helpers/bundled.ts';

const count = (text: string, character: string): number => text.split(character).length;

test.each(ALL_SYSTEMS.map((system) => [system.name, system] as const))(
  'every variant of %s shows its code',
  (_, system) => {
    for (const variant of system.variants) {
      const changes = variantChanges(system, variant.name);
      expect(changes, variant.name).not.toEqual([]);
      for (const { name, own, correct } of changes) {
        expect(own).not.toEqual(correct);
        if (!name.includes('.')) continue;
        for (const listing of [own, correct]) {
          if (typeof listing === 'string') throw new Error(`${variant.name} has no source for ${name}`);
          const [file = '', line] = listing.place.split(':');
          const inFile = readFileSync(file, 'utf8')
            .split('\n')
            .slice(Number(line) - 1, Number(line) - 1 + listing.lines.length);
          expect(listing.lines.map((one) => one.trim())).toEqual(inFile.map((one) => one.trim()));
          // The listing is the whole method, and nothing more.
          const text = listing.lines.join('\n');
          expect(listing.lines[0]).toContain(name.split('.')[1]);
          expect(text).toMatch(/\}$/);
          expect(count(text, '{')).toBe(count(text, '}'));
        }
        expect(own).toMatchObject({ place: expect.stringMatching(/variants\.ts:\d+$/) });
      }
    }
  },
);
