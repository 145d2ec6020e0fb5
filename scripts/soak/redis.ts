// Compares the embedded engine of `redis()` with the installed Redis on random sequences of commands, and prints each
// difference with only the steps that it needs.
// Run: npm run soak -- redis [sequences] [first seed]
import { embeddedRedis } from '../../src/services/stores/redis/embedded.ts';
import { realRedis } from '../../src/services/stores/redis/server.ts';
import { compareRedis } from '../../test/helpers/stores/compare-redis.ts';
import { randomSequence, type Sequence } from '../../test/helpers/stores/redis-sequences.ts';

/** Shrinking takes a few seconds, so further differences are only counted. */
const MAX_SHOWN = 10;

const [sequences = 5000, firstSeed = 1_000_000] = process.argv.slice(2).map(Number);
const embedded = await embeddedRedis('.');
const real = realRedis();

/** A refusal counts as a difference, since the sequences have only commands that both engines support. */
function compare(sequence: Sequence): Promise<string | undefined> {
  return compareRedis(embedded, real, sequence).catch(String);
}

async function shrink(sequence: Sequence): Promise<Sequence> {
  let { steps } = sequence;
  for (const size of [16, 4, 1])
    for (let end = steps.length; end > 0; end -= size) {
      const fewer = [...steps.slice(0, Math.max(0, end - size)), ...steps.slice(end)];
      if ((await compare({ ...sequence, steps: fewer })) !== undefined) steps = fewer;
    }
  return { ...sequence, steps };
}

let differing = 0;
for (let seed = firstSeed; seed < firstSeed + sequences; seed++) {
  const sequence = randomSequence(seed);
  if ((await compare(sequence)) === undefined) continue;
  if (++differing <= MAX_SHOWN) console.error(`seed ${seed}, ${await compare(await shrink(sequence))}\n`);
}
real.close?.();
console.log(`${embedded.name} and ${real.name} agree on ${sequences - differing} of ${sequences} sequences`);
if (differing > 0) process.exitCode = 1;
