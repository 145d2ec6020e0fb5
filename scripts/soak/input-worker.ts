import { type Corpus, readCorpus } from '../../test/helpers/input/seed-files.ts';
import { type InputTally, tryCorpus, trySeed } from '../../test/helpers/input/try-file.ts';

export interface InputTask {
  /** A range of seeds, one per mutated file. Default: the unmodified corpus. */
  readonly seeds?: { readonly from: number; readonly count: number };
  /** A directory of additional histories. */
  readonly corpora?: string | undefined;
}

export interface InputsTried {
  readonly tally: InputTally;
  /** One for each file that caused a failure. */
  readonly problems: readonly string[];
}

let corpus: Corpus | undefined;

// Most errors are expected rejections, whose stack traces are not needed.
Error.stackTraceLimit = 3;

/** The task of a soak thread. It continues after a failing file. */
export default async function tryInputs({ seeds, corpora }: InputTask): Promise<InputsTried> {
  corpus ??= await readCorpus(corpora);
  const tally: InputTally = {};
  if (seeds === undefined) return { tally, problems: await tryCorpus(corpus, tally) };
  const problems = [];
  for (let seed = seeds.from; seed < seeds.from + seeds.count; seed++)
    problems.push(await trySeed(corpus, seed, tally));
  return { tally, problems: problems.filter((problem) => problem !== undefined) };
}
