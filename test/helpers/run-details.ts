import * as fc from 'fast-check';

/** Runs a property and returns how that went, where `fc.assert` would reject for a counterexample. */
export async function runDetailsOf<Inputs>(
  property: fc.Property<Inputs>,
  parameters: Omit<fc.Parameters<Inputs>, 'plugins' | 'noDefaultPlugins'> = {},
): Promise<fc.RunDetails<Inputs>> {
  let details: fc.RunDetails<Inputs> | undefined;
  const keepDetails: fc.Plugin<Inputs> = () => ({
    onAllRunsComplete(completed) {
      details = completed;
    },
  });
  await fc.assert(property, { ...parameters, noDefaultPlugins: true, plugins: [keepDetails] });
  if (details === undefined) throw new Error('fast-check reported no details of the run');
  return details;
}
