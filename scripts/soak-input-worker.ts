import { type Corpus, readCorpus } from '../test/helpers/input/seed-files.ts';
import { type InputTally, tryCorpus, trySeed } from '../test/helpers/input/try-file.ts';

export interface InputTask {
  /** So many mutated files, from a seed on. Default: the corpus as it is. */
  readonly seeds?: { readonly from: number; readonly count: number };
  /** A folder of histories beside those of the project. */
  readonly corpora?: string | undefined;
}

export interface InputsTried {
  readonly tally: InputTally;
  /** One for each file that did harm. */
  readonly problems: readonly string[];
}

let corpus: Corpus | undefined;

// Most errors are refusals, whose stacks nobody reads.
Error.stackTraceLimit = 3;

/** What a thread of the soak runs. An offender does not end it. */
export default async function tryInputs({ seeds, corpora }: InputTask): Promise<InputsTried> {
  corpus ??= await readCorpus(corpora);
  const tally: InputTally = {};
  if (seeds === undefined) return { tally, problems: await tryCorpus(corpus, tally) };
  const problems = [];
  for (let seed = seeds.from; seed < seeds.from + seeds.count; seed++)
    problems.push(await trySeed(corpus, seed, tally));
  return { tally, problems: problems.filter((problem) => problem !== undefined) };
}
