import { completeRequest, type PlanRequest } from '../../definition/plan.ts';
import type { System } from '../../definition/systems/system.ts';
import { runBatch } from '../executors/run-batch.ts';
import { type RunResult, violationsOf } from '../plans/run-result.ts';

/** Results of one system with one fault outside its fault model, over a range of seeds. */
export interface BoundaryRow {
  readonly system: string;
  /** Name of the fault outside the fault model; null for the row of runs within the fault model. */
  readonly fault: string | null;
  readonly description: string;
  /** The guarantee that the claim expects to break. Null within the fault model, where nothing may break. */
  readonly expected: string | null;
  readonly runs: number;
  /** Number of runs that violated each guarantee of the claim. */
  readonly violated: Readonly<Record<string, number>>;
  /** The command that replays the first violation of the expected guarantee (any guarantee, within the fault model). */
  readonly reproduce?: string;
}

/** Runs each system within its fault model, and with each fault beyond it, to find the guarantees that break. */
export async function measureBoundary(
  systems: readonly System[],
  seeds: { readonly first: number; readonly last: number },
  operations: number,
  commandOf: (request: PlanRequest) => string,
): Promise<readonly BoundaryRow[]> {
  const requests = systems.flatMap(({ name: system, claim }) =>
    [null, ...claim.outsideFaultModel.map(({ name }) => name)].flatMap((outsideFaultModel) =>
      Array.from({ length: seeds.last - seeds.first + 1 }, (_, i): PlanRequest => {
        return completeRequest({ system, seed: seeds.first + i, outsideFaultModel, operations });
      }),
    ),
  );
  const results = (await runBatch(systems, requests)).map((outcome) => {
    if ('result' in outcome) return outcome.result;
    const { request, message } = outcome.broken;
    throw new Error(`${request.system}, seed ${request.seed}: ${message}\nreproduce: ${commandOf(request)}`);
  });
  return systems.flatMap((system) => {
    const own = results.filter((result) => result.system === system.name);
    const inside = rowOf(system, own, null, 'any fault within the fault model', null);
    const past = system.claim.outsideFaultModel.map(({ name, description, breaks }) =>
      rowOf(system, own, name, description, breaks),
    );
    return [inside, ...past].map((row) => {
      const example = own.find(
        (result) =>
          result.outsideFaultModel === row.fault &&
          violationsOf(result).some(({ guarantee }) => row.expected === null || guarantee === row.expected),
      );
      return example === undefined ? row : { ...row, reproduce: commandOf(example) };
    });
  });
}

function rowOf(
  { name, claim }: System,
  results: readonly RunResult[],
  fault: string | null,
  description: string,
  expected: string | null,
): BoundaryRow {
  const own = results.filter(({ outsideFaultModel }) => outsideFaultModel === fault);
  const violated = claim.guarantees.map(({ name: guarantee }) => {
    const breaking = own.filter(({ claimResult }) =>
      claimResult.guarantees.some((it) => it.name === guarantee && it.verdict.verdict === 'violated'),
    );
    return [guarantee, breaking.length] as const;
  });
  return { system: name, fault, description, expected, runs: own.length, violated: Object.fromEntries(violated) };
}

/**
 * Whether a row agrees with the claim: within the fault model no guarantee breaks, and beyond it the expected one does.
 */
export function isAsClaimed({ expected, violated }: BoundaryRow): boolean {
  if (expected === null) return Object.values(violated).every((count) => count === 0);
  return (violated[expected] ?? 0) > 0;
}
