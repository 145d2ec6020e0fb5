// Runs requests in order until one fails, and prints an `Outcome` for each. `mutants.ts` starts this in a separate
// process, since a mutant may never terminate.
import type { PlanRequest } from '../../src/definition/plan.ts';
import { SimulationError } from '../../src/runners/run-phases.ts';
import { tuneV8ForFewRuns } from '../../src/search/engine/engine.ts';
import { drawPlan, simulatePlan } from '../../test/helpers/bundled.ts';

/** The result of a run: its digest, and the violated guarantee or the error that ended it. */
export interface Outcome {
  readonly digest: string;
  readonly broken: string | null;
  /** A violated black-box guarantee. */
  readonly blackBox?: string;
}

function run(request: PlanRequest): Outcome {
  const plan = drawPlan(request);
  try {
    const { digest, claimResult } = simulatePlan(plan).result;
    const violated = claimResult.guarantees.filter(({ verdict }) => verdict.verdict === 'violated');
    const blackBox = violated.find(({ evidence }) => evidence === 'black-box')?.name;
    return { digest, broken: violated[0]?.name ?? null, ...(blackBox !== undefined && { blackBox }) };
  } catch (error) {
    if (!(error instanceof SimulationError)) throw error;
    const [message = ''] = error.message.split('\n');
    return { digest: '', broken: `error: ${message}` };
  }
}

tuneV8ForFewRuns();
for (const request of JSON.parse(process.argv[2] ?? '[]') as readonly PlanRequest[]) {
  const outcome = run(request);
  process.stdout.write(`${JSON.stringify(outcome)}\n`);
  const { broken, blackBox } = outcome;
  const goesOn = process.argv[3] === 'black-box' && blackBox === undefined && broken?.startsWith('error: ') !== true;
  if (broken !== null && !goesOn && process.argv[3] !== 'end') break;
}
