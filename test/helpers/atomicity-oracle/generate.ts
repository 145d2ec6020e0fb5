import * as fc from 'fast-check';
import { decide, hasShallowBug } from './interpreter.ts';
import { hasWrite, QUEUES, type Routine, type Service, type Step, type Table, TABLES } from './service.ts';

const BACKGROUNDS = ['none', ...QUEUES, 'watcher'] as const;

/**
 * A random service that the interpreter can decide. Any twelve consecutive seeds give each kind of background work with both
 * verdicts. Bugs between plain requests are so common that they would hide all others, so a service with background work has
 * no shallow bug without it.
 */
export async function generateService(seed: number): Promise<Service> {
  const background = BACKGROUNDS.at(seed % BACKGROUNDS.length)!;
  const isBuggy = (seed + Math.floor(seed / BACKGROUNDS.length)) % 2 === 0;
  const services = fc
    .shuffledSubarray([...TABLES], { minLength: 2, maxLength: 2 })
    .chain((tables) => serviceOn(tables, background))
    .filter(({ operations, writes }) => background === 'none' || !hasShallowBug({ operations, writes }))
    .filter((service) => (isBuggy ? hasShallowBug(service) : decide(service) === 'holds'));
  return (await fc.sample<Service>(services, { seed, numRuns: 1, plugins: [fc.unbiased()] }))[0]!;
}

function serviceOn(tables: readonly Table[], background: (typeof BACKGROUNDS)[number]): fc.Arbitrary<Service> {
  const writer = routineOf(tables, [['add'], ['set'], ['check'], ['read', 'store']]).filter(hasWrite);
  const reader = routineOf(tables, [['read']]);
  const requests = {
    operations: fc.tuple(writer, fc.oneof(writer, reader)),
    writes: fc.constantFrom('UPDATE', 'DELETE and INSERT'),
  };
  if (background === 'none') return fc.record(requests);
  if (background === 'watcher')
    return fc.record({ ...requests, watcher: fc.constant({ changed: tables[0]!, unchanged: tables[1]! }) });
  const job = fc
    .tuple(writer, fc.constantFrom('before', 'after', 'after', 'after'))
    .map(([routine, queued]) => ({ ...routine, queued, queue: background }));
  return fc.record({ ...requests, job });
}

/** One or two of the given patterns, each on one table. */
function routineOf(tables: readonly Table[], patterns: readonly (readonly Step['verb'][])[]): fc.Arbitrary<Routine> {
  const choices = tables.flatMap((table) => patterns.map((verbs) => verbs.map((verb) => ({ verb, table }))));
  return fc.record({
    steps: fc.array(fc.constantFrom(...choices), { minLength: 1, maxLength: 2 }).map((chosen) => chosen.flat()),
    isLocked: fc.constantFrom(false, false, true),
  });
}
