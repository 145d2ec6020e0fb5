import type { Contract } from '../claims/vocabulary.ts';
import type { Topology } from '../simulation/topology.ts';
import type { Random } from '../workloads/random.ts';
import type { Interval } from './fault-definition.ts';
import { behaviorOf, type Fault, type FaultKind } from './faults/catalogue.ts';
import type { Preset } from './preset.ts';
import { drawTargets, type Targets } from './targets.ts';
import type { CustomFaultDefinition } from './faults/custom.ts';

/** The cluster and the fault model for which faults are drawn. */
export interface FaultField {
  readonly contract: Contract;
  readonly topology: Topology;
  /** End of the faults: none begins at or after this time. */
  readonly healMicros: number;
  readonly customFaults?: readonly CustomFaultDefinition[] | undefined;
  /** The servers that faults of this kind may hit. */
  targetsOf(kind: FaultKind): readonly string[];
}

/** Draws one fault for an interval: targets from the preset's scopes, amounts within the fault model. */
export function drawFault(
  random: Random,
  kind: FaultKind,
  interval: Interval,
  { scopes, shapes }: Pick<Preset, 'scopes' | 'shapes'>,
  field: FaultField,
): Fault {
  const { contract, topology } = field;
  const eligible = field.targetsOf(kind);
  const targets = (): Targets => drawTargets(random, scopes, topology, eligible);
  const names = (): readonly string[] => {
    const drawn = targets();
    return drawn === 'primaries' ? [random.pick(eligible)] : drawn;
  };
  const { durationMicros } = interval;
  const fields = behaviorOf(kind, field.customFaults).draw({
    ...{ random, contract, topology, durationMicros, shapes, eligible },
    targets,
    names,
  });
  return { kind, ...interval, ...fields } as Fault;
}
