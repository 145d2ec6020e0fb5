import type { System } from '../../src/definition/systems/system.ts';
import { contentOf } from '../../src/services/definition/tests/define-test.ts';
import { asServiceTest, completeTest } from '../../src/services/definition/tests/load-test.ts';
import type { ServiceTest } from '../../src/services/definition/tests/test.ts';
import type { TestDefinition } from '../../src/services/definition/tests/test-definition.ts';
import { serviceSystem } from '../../src/services/simulated/service-system.ts';
import { fitOperations, fitTiming } from '../../src/services/simulated/timing.ts';

/** A definition as it is loaded from the default export of a file. */
export function serviceTest(definition: TestDefinition, file = 'shop.ts'): ServiceTest {
  return asServiceTest(completeTest(contentOf({ definition }), { file, exportName: 'default', overrides: {} }));
}

/** The system of a test, for drawing plans without starting its services. They are taken to start in the given time. */
export function unstartedSystem(
  test: ServiceTest,
  startMicros = 10_000,
  workMicros = 0,
  electionMicros?: number,
): System {
  const start = { listeners: [], micros: startMicros, work: { api: workMicros } };
  const survey = { first: start, restart: start, electionMicros };
  return {
    ...serviceSystem(test),
    measure: (isColdStart, operations) => fitTiming(test, () => survey, isColdStart, operations),
    fitOperations: () => fitOperations(test, () => survey),
  };
}
