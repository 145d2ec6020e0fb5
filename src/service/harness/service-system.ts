import { RETRY_MICROS } from '../../checkers/recovery/recovery.ts';
import type { FaultStyle } from '../../nemesis/fault-names.ts';
import { supportsForRealCode } from '../../nemesis/faults/catalogue.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import { defineSystem } from '../../system/define-system.ts';
import { describeTest, withAllGuarantees } from '../../system/describe-test.ts';
import type { Plan } from '../../system/plan.ts';
import type { RunOutput, SimulateOptions } from '../../system/run.ts';
import type { Runner, System } from '../../system/system.ts';
import type { ServiceTest } from '../../system/test-definition.ts';
import { phasesOf } from '../../workloads/client-program.ts';
import { fitPauses } from './pace.ts';
import { RunThread } from './run-thread.ts';
import { checkTrialRun } from './trial-run.ts';

/** The number of final operations for which each client has time, if all of them take until their timeout. */
const MAX_FINAL_OPERATIONS = 50;

/** Clients that timeouts have delayed use this time for their remaining operations. */
const LOAD_AFTER_HEAL_MICROS = 5_000_000;

const FAULT_STYLE: FaultStyle = {
  scopes: ['node'],
  shapes: ['random-node', 'random-node', 'halves', 'one-way'],
  isSwarm: true,
  gapMicros: 1_500_000,
};

/** The system that simulates a test of services. */
export function serviceSystem(test: ServiceTest): System {
  const recoveryMicros = test.recoveryMillis * MICROS_PER_MILLI;
  const phases = phasesOf({
    ...(test.timeLimitMillis !== undefined && { faultsMicros: test.timeLimitMillis * MICROS_PER_MILLI }),
    loadAfterHealMicros: LOAD_AFTER_HEAL_MICROS,
    recoveryMicros,
    finalOperationsMicros: MAX_FINAL_OPERATIONS * (test.timeoutMillis * MICROS_PER_MILLI + RETRY_MICROS),
  });
  const system = defineSystem({
    ...describeTest(test),
    workload: withAllGuarantees(test),
    claim: { recoveryMicros },
    phases,
    faultStyle: FAULT_STYLE,
    usesKernelNetwork: true,
    runner: serviceRunner(test),
  });
  return { ...system, drawOperations: (...args) => fitPauses(system.drawOperations(...args), phases.healMicros) };
}

/** Runs happen in a thread that starts with the first of them. */
function serviceRunner(test: ServiceTest): Runner {
  const { file, exportName, overrides } = test;
  let thread: RunThread | undefined;
  const run = (plan: Plan, options: SimulateOptions): RunOutput => {
    if (thread?.isAlive !== true) thread = new RunThread({ file, exportName, overrides });
    return thread.simulate(plan, options);
  };
  return {
    name: 'service',
    replay: 'exact',
    supports: supportsForRealCode,
    run,
    tryOut: (plan) => checkTrialRun(test, run(plan, { trace: true })),
  };
}
