import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkContent, linesOf, readBack, written } from '../../../helpers/check-content.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

/** A file with a spec whose `step` is on line 2. */
function specFile(initial: string, step: string): string {
  const file = join(temporaryFolder(), 'spec.ts');
  writeFileSync(
    file,
    `export default { name: 'values', operations: ['read', 'write'], initial: ${initial},\nstep: (state, call) => ${step} };`,
  );
  return file;
}

test.each([
  ['Set', '[call.argument]'],
  ['Map', '[[call.argument, true]]'],
])('states in a %s differ by their content', async (type, content) => {
  const spec = specFile(
    `new ${type}()`,
    `call.f === 'write' ? [new ${type}(${content})] : state.has(call.result) ? [state] : []`,
  );
  expect(await checkContent('h.jsonl', readBack, '--spec', spec)).toMatchObject({ code: 0 });
  expect(
    await checkContent('h.jsonl', written + linesOf('1 invoke read', '1 ok read 2'), '--spec', spec),
  ).toMatchObject({ code: 1 });
});

test('an error of the spec is bad input, with its line', async () => {
  const { code, err } = await checkContent('h.jsonl', readBack, '--spec', specFile('null', 'state.missing'));
  expect(err).toContain('spec.ts:2:');
  expect(code).toBe(254);
});
