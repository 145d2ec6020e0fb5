// The flags that only `capcheck check` has.
import { TIME_UNITS } from '../../history/mapping/clock.ts';
import { FORMATS } from '../../history/formats/format.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import type { WorkloadOptions } from '../../workloads/catalogue/catalogue.ts';
import { parseCount, parseDuration, parseJsonFlag } from './arguments.ts';
import { integerOption, repeated, text, toggle, value, type ValuesOf } from './option.ts';

const MAX_STEPS = 1_000_000_000_000;
const MAX_LIMIT = 1_000_000_000;
const MAX_MEBIBYTES = 1_048_576;

export const CHECK_OPTIONS = {
  spec: text(
    '--spec <name|file>',
    'check linearizability against a sequential specification (register, cas-register, versioned-register, object-store, set, fifo-queue …), or a file that exports a custom one',
  ),
  initial: value(
    '--initial <json>',
    'with --spec: override the initial state; with --workload bank: the opening balances; with rw-register, ' +
      'key-value, session guarantees, --conflicts and --max-staleness: the initial value of all keys, or an object that maps keys to values',
    parseJsonFlag,
  ),
  independent: toggle(
    '--independent',
    'values are [key, value], or [key, old, new] for cas, and each key is an independent object',
  ),
  rejection: repeated(
    text(
      '--rejection <error=condition>',
      "with --spec: treat a failed operation's error as an observation of the state: not-found=absent, 409=present, 412=mismatch (default for lin-kv and versioned-key-value: their standard errors)",
    ),
  ),
  ignoreErrors: toggle(
    '--ignore-errors',
    'with --spec: never treat errors as observations, not even the standard errors',
  ),
  ignoreResults: toggle('--ignore-results', 'with --spec: the results of writes are not previous values'),
  only: repeated(text('--only <f>', 'with --spec or --workload: check only operations with this name (repeatable)')),
  memory: value(
    '--memory <mib>',
    'total memory limit for all searches, in MiB (default: 640 with --spec, 1024 with --isolation)',
    (flag, given) => parseCount(flag, given, MAX_MEBIBYTES) * 2 ** 20,
  ),
  steps: value(
    '--steps <n>',
    'with --spec: maximum number of search steps (default: 40 million, plus 40 per operation); with --isolation: ' +
      'maximum number of edges and reads to visit (default: 500 million, about 20 s)',
    (flag, given) => parseCount(flag, given, MAX_STEPS),
  ),
  showSecrets: toggle('--show-secrets', 'do not replace passwords, keys and tokens with placeholders'),
  trustHints: toggle(
    '--trust-hints',
    'with a custom --spec: rely on its hints (footprint, key …) instead of confirming the verdict without them',
  ),
  checker: text('--checker <name>', 'with --spec: pass porcupine to cross-check with an independent implementation'),
  visualize: text('--visualize <file>', "with --checker porcupine: write Porcupine's visualization of the result"),
  isolation: text(
    '--isolation <level>',
    'check transactions against an isolation level, from read-uncommitted to strict-serializable (the default with --workload)',
  ),
  allLevels: toggle(
    '--all-levels',
    'with --isolation: also find the strongest levels that hold and the weakest that are refuted',
  ),
  allowStaleFinalReads: toggle(
    '--allow-stale-final-reads',
    'with --isolation: reads that are marked final? may be as stale as the level allows',
  ),
  lastReadsFinal: toggle(
    '--last-reads-final',
    'with workloads whose reads may lag: no read is marked final?, but the store had caught up before the last read of each replica',
  ),
  allowUnreadWrites: toggle(
    '--allow-unread-writes',
    'with workloads that look for lost writes: pass although no read could have shown some acknowledged writes',
  ),
  assume: repeated(
    text(
      '--assume <what>',
      "with --isolation: comma-separated sources of version order: timestamps (the store's, for both workloads); " +
        'for rw-register also initial-state, writes-follow-reads (wfr), sequential-keys, linearizable-keys; with --workload monotonic: timestamps',
    ),
  ),
  maxStaleness: value(
    '--max-staleness <bound>',
    'registers: maximum staleness of reads, as a duration (500ms) or a number of versions (3)',
    parseStaleness,
  ),
  cache: toggle(
    '--cache',
    'with session guarantees or --max-staleness: entries may be evicted, so misses are not checked',
  ),
  total: value(
    '--total <n>',
    'with --workload bank: the sum of all balances (default: that of a read before the first transfer)',
    parseJsonFlag,
  ),
  accounts: value(
    '--accounts <json>',
    'with --workload bank: the only accounts that a read may return, such as [0,1,2]',
    (flag, given) => parseJsonFlag(flag, given, '["a","b"]'),
  ),
  negativeBalances: toggle('--negative-balances', 'with --workload bank: accounts may be overdrawn'),
  atLeastOnce: toggle('--at-least-once', 'with --workload queue or stream: an item may be delivered more than once'),
  keysPerAccount: toggle(
    '--keys-per-account',
    'with --workload payments: an idempotency key is unique only within its account',
  ),
  oneChargePerOrder: toggle(
    '--one-charge-per-order',
    'with --workload payments: no order is paid in equal instalments',
  ),
  rows: text(
    '--rows <kind>',
    'with --workload payments: the rows of the table are charges that the service has stored, or requests',
  ),
  ignoreField: repeated(
    text(
      '--ignore-field <name>',
      'a column or field that means nothing; with --workload payments, one that may differ between requests, replies and lists, such as a trace id (repeatable)',
    ),
  ),
  unordered: toggle('--unordered', 'with --workload convergence: lists are sets, so their order does not matter'),
  max: integerOption(
    '--max <n>',
    'with --workload limit: maximum number of successful operations per key (default: 1)',
    MAX_LIMIT,
  ),
  permits: integerOption(
    '--permits <n>',
    'with --workload semaphore: maximum number of concurrent holders (default: 1)',
    MAX_LIMIT,
  ),
  tolerance: value(
    '--tolerance <time>',
    'with --workload semaphore: how long a holder may keep running after it loses its permit (default: 300ms after a fault; before one, any overlap is unknown)',
    (flag, given) => (given === '0' ? 0 : parseDuration(flag, given)),
  ),
  ttl: value(
    '--ttl <time>',
    'with --workload leased-lock: minimum lease duration, such as 10s; 0 checks only fencing tokens and renewals',
    (flag, given) => (given === '0' ? 0 : parseDuration(flag, given)),
  ),
  reentry: text(
    '--reentry <mode>',
    'with --workload leased-lock: what happens when the holder acquires the lock again: renew (the default), keep, count or refuse',
  ),
  settle: value(
    '--settle <time>',
    'with --workload convergence: treat reads as final once this much time, such as 5s, has passed since the last update and fault (default: only reads marked "final?")',
    (flag, given) => parseDuration(flag, given) * MICROS_PER_MILLI,
  ),
  conflicts: text(
    '--conflicts <rule>',
    "with --workload convergence: the store's rule, which decides the right final values: last-writer-wins, cache, siblings, " +
      'add-wins, remove-wins, add-or-remove-wins or unknown to check only that replicas agree (default: inferred from the operations)',
  ),
  clockError: value(
    '--clock-error <time>',
    'for last-writer-wins or cache: the largest difference between two clocks, such as 50ms or 0 (default: the result is unknown if it depends on that)',
    (flag, given) => (given === '0' ? 0 : parseDuration(flag, given) * MICROS_PER_MILLI),
  ),
  timestamps: text(
    '--timestamps <source>',
    'for last-writer-wins or cache: what orders writes: the clock of a server or client, logical (a counter), or arbitrary (any write may win)',
  ),
  allowResurrection: toggle(
    '--allow-resurrection',
    'with --conflicts for siblings or sets: replaced and removed values may come back',
  ),
  progress: toggle(
    '--progress',
    'print the outcomes of each kind of operation, overall and under each fault, and the time to recover from each fault',
  ),
  requireSuccess: text(
    '--require-success <scope>',
    'overall: each kind of operation must succeed at least once; under-faults: each kind must also succeed during a fault; each-fault: in addition, some operation must succeed during every fault',
  ),
  maxRecovery: text(
    '--max-recovery <time>',
    'require operations to succeed again within this time after each fault, such as 5s',
  ),
  expectedError: repeated(
    text(
      '--expected-error <error>',
      'an error that a healthy system also returns, and that therefore counts as recovery (repeatable)',
    ),
  ),
  dot: text('--dot <file>', 'with --isolation: write the most significant cycle as a Graphviz graph'),
  claim: text('--claim <system>', 'check every guarantee that a system claims, on a history from one of its runs'),
  format: text('--format <name>', `one of ${FORMATS.join(', ')} (default: detected from the content)`),
  encoding: text('--encoding <name>', 'the encoding of the file, such as windows-1252 or utf-16le (default: utf-8)'),
  dateOrder: text(
    '--date-order <order>',
    'dmy or mdy, for dates such as 03/05/2024 (default: the only order that fits)',
  ),
  emptyReply: text(
    '--empty-reply <meaning>',
    'what a read that returns "" means in a table: text, null, or either, which counts both as one value',
  ),
  timeUnit: text(
    '--time-unit <unit>',
    `unit of numeric timestamps: ${TIME_UNITS.join(', ')}, where d is for the serial dates of spreadsheets (default: guessed from the first timestamps)`,
  ),
  map: repeated(
    text(
      '--map <fields>',
      'rename fields, as FROM=TO: ts=time,client=process,event=type,op=f (a dot selects a nested field); ' +
        'TO may also be commitTimestamp, readTimestamp, storeTimestamp (both), startTimestamp, success, failed, or a field of a payment, such as idempotencyKey or amount',
    ),
  ),
  rename: repeated(
    text(
      '--rename <words>',
      'rename entry types, operations, outcomes and the statuses of payments, as FROM=TO: call=invoke,put=write,busy=fail,404=absent',
    ),
  ),
  renumber: toggle(
    '--no-renumber',
    'reject the file, instead of renumbering it, if its indices have gaps or a client continues after an info result',
  ),
  sort: toggle('--sort', 'sort the operations by time; use this for concatenated logs'),
  fileOrder: toggle('--file-order', 'the operations happened in the order of the file, whatever their times say'),
  skipMessages: toggle('--skip-messages', 'the records that are skipped as messages are no operations'),
  follow: toggle(
    '--follow',
    'check a file as it grows, until the first violation, Ctrl-C, --pid or --idle-timeout (see docs/how-to/online.md)',
  ),
  pid: text('--pid <pid>', 'with --follow: stop when this process exits'),
  idleTimeout: text(
    '--idle-timeout <time>',
    'with --follow: stop when the file has not grown for this long, such as 30s',
  ),
};

export type CheckFlags = ValuesOf<typeof CHECK_OPTIONS>;

function parseStaleness(flag: string, given: string): NonNullable<WorkloadOptions['maxStaleness']> {
  return /^\d+$/.test(given) ? { versions: Number(given) } : { micros: parseDuration(flag, given) * MICROS_PER_MILLI };
}
