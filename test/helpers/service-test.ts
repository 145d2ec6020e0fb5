import { asServiceTest, completeTest } from '../../src/system/load-test.ts';
import type { ServiceTest, TestDefinition } from '../../src/system/test-definition.ts';

/** A definition as it is loaded from the default export of a file. */
export function serviceTest(definition: TestDefinition, file = 'shop.ts'): ServiceTest {
  return asServiceTest(completeTest(definition, { file, exportName: 'default', overrides: {} }));
}
