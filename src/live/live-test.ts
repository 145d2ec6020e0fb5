import { importFile, ModuleError } from '../search/user-code.ts';
import { completeTest } from '../service/harness/define-test.ts';
import type { Test, TestDefinition } from '../service/harness/test-definition.ts';

/** One setting of a test file. */
export interface LiveTest extends Test {
  /** The name of its export, in kebab case; `default` for a default export that has no other name. */
  readonly setting: string;
}

/**
 * Loads the settings of a test file: all exports that are results of `defineTest`. The default export comes first.
 *
 * @throws ModuleError if the file cannot be loaded, or exports no test
 */
export async function loadLiveTests(file: string): Promise<readonly LiveTest[]> {
  const { default: main, ...others } = await importFile(file);
  const named = Object.entries(others).filter(([, value]) => definitionIn(value) !== undefined);
  const first = named.find(([, value]) => value === main) ?? (['default', main] as const);
  const tests = [first, ...named.filter((entry) => entry !== first)].flatMap(([name, value]) => {
    const definition = definitionIn(value);
    if (Object.values(definition?.nodes ?? {}).some((entry) => 'program' in entry))
      throw new ModuleError(
        `${file} tests a program of Maelstrom's protocol, which has no live runs; use \`capcheck run\`.`,
      );
    const setting = name.replaceAll(/(?<=[a-z0-9])[A-Z]/g, '-$&').toLowerCase();
    return definition === undefined ? [] : [{ ...completeTest(definition, file), setting }];
  });
  if (tests.length === 0) throw new ModuleError(`${file} exports no test; expected: export default defineTest({ … });`);
  return tests;
}

function definitionIn(exported: unknown): TestDefinition | undefined {
  const { toSystem, definition } = Object(exported) as { toSystem?: unknown; definition?: TestDefinition };
  return typeof toSystem === 'function' ? definition : undefined;
}
