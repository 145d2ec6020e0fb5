/** The source of a run's faults. */
interface FaultsOrigin {
  readonly preset: string;
  readonly outsideFaultModel: string | null;
  readonly scenario?: { readonly name: string };
}

/** The name of a run's faults: the scenario, the fault outside the fault model, or the preset. */
export function faultsName({ preset, outsideFaultModel, scenario }: FaultsOrigin): string {
  return scenario?.name ?? outsideFaultModel ?? preset;
}
