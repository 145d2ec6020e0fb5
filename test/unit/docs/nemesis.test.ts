import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { PRESETS } from '../../../src/nemesis/preset.ts';
import { SCHEDULE_PARTS } from '../../../src/nemesis/schedules/catalogue.ts';
import { SCENARIOS } from '../../helpers/bundled.ts';

const PAGE = readFileSync(new URL('../../../docs/reference/nemesis.md', import.meta.url), 'utf8');

test.each([...PRESETS, ...SCHEDULE_PARTS, ...SCENARIOS].map(({ name }) => name))(
  'the page on the nemesis describes %s',
  (name) => {
    expect(PAGE).toMatch(new RegExp(`^\\| \`${name}\` +\\|[^|]{8,}\\|`, 'm'));
  },
);
