// The flags that choose plans, execute them, and report their results.
import { MAX_OPERATIONS } from '../../definition/plan.ts';
import { faultListName } from '../../nemesis/fault-separator.ts';
import type { PlanOptions } from '../../search/campaign/choose-settings.ts';
import { MAX_SEEDS } from '../../search/plans/setting.ts';
import { UsageError } from '../../support/errors.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import { parseDuration, parseSeed, parseSeeds, parseShard, withSeconds } from './arguments.ts';
import { inGroup, integerOption, optional, repeated, type Table, text, toggle, value } from './option.ts';

const MAX_WORKERS = 256;
const MAX_RUNS = 1_000_000;

/** Flags that define a plan, without its seed. */
export const PLAN_OPTIONS: Table<Required<PlanOptions> & { readonly set: readonly Assignment[] }> = inGroup(
  'Systems and faults:',
  {
    variant: text('--variant <name>', "a named export of the test file, or one of the system's injected bugs"),
    set: repeated(
      value(
        '--set <name=values>',
        'change a setting from `capcheck list SYSTEM`; several values, as in readQuorum=1,2,3 or variant=none,NAME, are compared under the same faults (repeatable)',
        parseAssignment,
      ),
    ),
    faults: value(
      '--nemesis, --faults <names>',
      "a preset such as split-brain, or a comma-separated list of faults such as partition,crash; a leading minus leaves a kind out, as in default,-power-loss (see `capcheck list`; default: the test's or variant's own faults, none with --bin, otherwise every supported preset)",
      (_, given) => faultListName(given),
    ),
    scenario: text(
      '--scenario <name|file>',
      'inject scripted faults instead of random ones: an incident from `capcheck list`, a JSON file, or inline JSON',
    ),
    ops: integerOption(
      '--ops <count>',
      'number of operations to plan for the fault phase; clients that get blocked perform fewer',
      MAX_OPERATIONS,
    ),
    outsideFaultModel: optional(
      text(
        '--outside-fault-model [name]',
        "inject only a fault outside the system's fault model (default: the first in `capcheck list SYSTEM`)",
      ),
      true as const,
    ),
  },
);

export const EXPERIMENT_OPTIONS = inGroup('Systems and faults:', {
  experiment: text(
    '--experiment <name>',
    'test a statement from `capcheck list SYSTEM`, with its own designs and faults',
  ),
});

export const SEED_OPTIONS = inGroup('Seeds and search:', {
  seed: value('--seed <n>', 'a single seed', parseSeed),
  seeds: value('--seeds <a..b>', 'inclusive range of seeds', parseSeeds),
  testCount: integerOption('--test-count <n>', 'number of seeds, starting at --seed or 1', MAX_SEEDS),
});

/** Flags that control a search. Durations are in milliseconds. */
export const SEARCH_OPTIONS = inGroup('Seeds and search:', {
  guarantee: repeated(text('--guarantee <name>', 'consider only this guarantee')),
  workers: integerOption(
    '--workers <n>',
    'maximum number of threads; does not affect the result (default: one per core)',
    MAX_WORKERS,
  ),
  maxTime: value(
    '--max-time <time>',
    'stop after this much real time, such as 90s, 10m or 2h; results so far are kept',
    (flag, given) => parseDuration(flag, withSeconds(given)),
  ),
  bail: optional(
    integerOption('--bail [n]', 'stop after this many failing runs (1 if no number is given)', MAX_RUNS),
    1,
  ),
  shrink: toggle('--no-shrink', 'report failing runs as they were found, without shrinking them'),
});

/** Flags for long searches, which may be interrupted or spread over machines. */
export const CAMPAIGN_OPTIONS = inGroup('Campaigns:', {
  resumable: toggle('--resumable', 'save each result immediately to campaign.jsonl in --out'),
  resume: toggle('--resume', 'like --resumable, but continue from the results in --out, if any'),
  shard: value(
    '--shard <i/n>',
    'split the runs (or an atomicity test) into n shards, run only shard i, and save it in --out; combine the shards with `capcheck merge`',
    parseShard,
  ),
  canary: text(
    '--canary <variant>',
    'also run this injected bug, and fail unless it is detected (SYSTEM/VARIANT if the name is ambiguous)',
  ),
  queue: text(
    '--queue <url>',
    'redis://HOST:PORT, to queue runs for `capcheck worker`; or local (default: $CAPCHECK_QUEUE, or local)',
  ),
});

export const OUTPUT_OPTIONS = inGroup('Output:', {
  out: text('--out <dir>', 'directory for cases, reports and other results'),
  reporter: repeated(
    text(
      '--reporter <name[=file]>',
      'console, json, junit or github; writes to standard output or a file (default: console; repeatable)',
    ),
  ),
  json: toggle('--json', 'print the result as JSON'),
  verbose: toggle('--verbose', 'also print all verdicts with their statistics, and every kind of failure'),
});

/** Flags about the runs that are saved. */
export const SAVING_OPTIONS = inGroup('Output:', {
  save: toggle(
    '--save',
    'save the case, history and logs of every failing run and the last passing run (uses one thread); implied by --live, and by --bin with one seed',
  ),
  open: toggle('--open', "like --save, but also open the last run's report in a browser"),
  logStderr: toggle('--log-stderr', "for one seed: print the nodes' output"),
  logNetSend: toggle('--log-net-send', 'for one simulated seed: print each message when it is sent'),
  logNetRecv: toggle('--log-net-recv', 'for one simulated seed: print each message when it is received'),
});

/** Flags about a case. */
export const CASE_OPTIONS = {
  case: text('--case <file>', 'write the resulting case to this file'),
  history: text('--history <file>', 'write the history, one operation per line'),
  trace: text(
    '--trace <file>',
    'write every message as a JSON line, with the times at which it was sent and delivered or lost',
  ),
  inspect: value(
    '--inspect <ms>',
    'wait for a debugger, and stop before the first event at or after this time (in milliseconds, as shown in the report)',
    parseInstant,
  ),
  attempts: integerOption(
    '--attempts <n>',
    'maximum number of attempts per plan; an exact replay needs only one',
    1_000,
  ),
  maxRuns: integerOption('--max-runs <n>', 'maximum number of plans to try', MAX_RUNS),
  futures: integerOption('--futures <n>', 'number of reruns after each step, each with new random choices', 10_000),
  rerunSteps: integerOption('--rerun-steps <n>', 'maximum number of steps to rerun from', 1_000),
  against: text(
    '--against <revision|path>',
    'the correct code of a model: a Git revision, its module, or a copy of its project (default: the system without its variant)',
  ),
  explanation: text(
    '--explanation <file>',
    'output file for the JSON explanation (default: next to CASE, with .explain in its name)',
  ),
};

/** A setting, and the values to try, as they were typed. */
interface Assignment {
  readonly name: string;
  readonly values: readonly string[];
}

function parseAssignment(flag: string, given: string): Assignment {
  const [, name, list] = /^([^=]+)=(.+)$/.exec(given) ?? [];
  if (name === undefined) throw new UsageError(`${flag} expects NAME=VALUE or NAME=A,B,C, not "${given}".`);
  return { name: name.trim(), values: [...new Set(list!.split(',').map((one) => one.trim()))] };
}

/** Converts milliseconds to microseconds. */
function parseInstant(flag: string, millis: string): number {
  if (/^\d[\d,]*(\.\d+)?$/.test(millis)) return Math.round(Number(millis.replaceAll(',', '')) * MICROS_PER_MILLI);
  throw new UsageError(`${flag} expects a time in milliseconds, such as 1520.25, not "${millis}".`);
}
