import { TIME_UNITS } from '../history/clock.ts';
import { FORMATS } from '../history/format.ts';
import type { OptionEntry } from './arguments.ts';

/** The flags of `capcheck check`. */
export const CHECK_OPTIONS: readonly OptionEntry[] = [
  {
    flags: '--spec <name|file>',
    help: 'check linearizability against a sequential specification (register, cas-register, versioned-register, object-store, set, fifo-queue …), or a file that exports a custom one',
  },
  {
    flags: '--initial <json>',
    help:
      'with --spec: override the initial state; with --workload bank: the opening balances; with rw-register, ' +
      'key-value, --sessions and --max-staleness: the initial value of all keys, or an object of values by key',
  },
  {
    flags: '--independent',
    help: 'values are [key, value], or [key, old, new] for cas, and each key is an independent object',
  },
  {
    flags: '--rejection <error=condition>',
    help: "with --spec: check a failed operation's error as an observation of the state: not-found=absent, 409=present, 412=mismatch (default for lin-kv and versioned-key-value: their standard errors)",
    isRepeated: true,
  },
  {
    flags: '--ignore-errors',
    help: 'with --spec: do not check any error as an observation, not even the default ones',
  },
  {
    flags: '--only <f>',
    help: 'with --spec or --workload: check only operations with this name (repeatable)',
    isRepeated: true,
  },
  {
    flags: '--workers <n>',
    help: 'with --spec: number of threads for the objects of a large history (default: one per core); does not affect the verdict',
  },
  {
    flags: '--memory <mib>',
    help: 'memory limit in MiB for all searches together (default: 640 with --spec, 1024 with --isolation)',
  },
  {
    flags: '--steps <n>',
    help:
      'with --spec: maximum number of search steps (default: 40 million, plus 40 per operation); with --isolation: ' +
      'of edges and reads to visit (default: 500 million, about 20 s)',
  },
  {
    flags: '--engine <name>',
    help: 'with --spec: porcupine, to cross-check with an independent implementation',
  },
  {
    flags: '--visualize <file>',
    help: "with --engine porcupine: write Porcupine's visualization of the result",
  },
  {
    flags: '--isolation <level>',
    help: 'check transactions against an isolation level, from read-uncommitted to strict-serializable',
  },
  {
    flags: '--workload <name>',
    help: 'the operations and their guarantees: register, cas-register, lock, set, counter, pn-counter, unique-ids, queue, stream, kafka, payments, convergence, bank, list-append, rw-register, key-value and more (see docs/reference/workloads.md); with --isolation it is inferred by default',
  },
  {
    flags: '--assume <what>',
    help:
      "with --isolation: comma-separated sources of version order: timestamps (the store's, for both workloads); " +
      'for rw-register also initial-state, writes-follow-reads (wfr), sequential-keys, linearizable-keys',
    isRepeated: true,
  },
  {
    flags: '--sessions',
    help: 'registers: check the four session guarantees (short for --workload session-guarantees)',
  },
  {
    flags: '--max-staleness <bound>',
    help: 'registers: maximum staleness of reads, as a duration (500ms) or a number of versions (3)',
  },
  { flags: '--cache', help: 'with --sessions or --max-staleness: entries may be evicted, so misses are not checked' },
  { flags: '--negative-balances', help: 'with --workload bank: accounts may be overdrawn' },
  { flags: '--at-least-once', help: 'with --workload queue or stream: an item may be delivered more than once' },
  { flags: '--unordered', help: 'with --workload convergence: lists are sets, so their order does not matter' },
  {
    flags: '--settle <time>',
    help: 'with --workload convergence: reads are final from this time (5s) after the last update and fault (default: those marked final?)',
  },
  {
    flags: '--progress',
    help: 'print the outcomes of each kind of operation, overall and under each fault, and the time to recover from each fault',
  },
  {
    flags: '--require-success <scope>',
    help: 'require each kind of operation to succeed at least once: overall; under-faults, also under a fault; each-fault, also some operation under every fault',
  },
  {
    flags: '--max-recovery <time>',
    help: 'require operations to succeed again within this time (5s) after each fault',
  },
  {
    flags: '--expected-error <error>',
    help: 'an error with which a healthy system rejects requests, so that it counts as recovery (repeatable)',
    isRepeated: true,
  },
  { flags: '--dot <file>', help: 'with --isolation: write the most significant cycle as a Graphviz graph' },
  { flags: '--claim <system>', help: 'check every guarantee that a system claims, on a history from one of its runs' },
  {
    flags: '--out <dir>',
    help: 'write an HTML report for each history: its anomalies, or how thoroughly it exercised the system',
  },
  { flags: '--format <name>', help: `one of ${FORMATS.join(', ')} (default: detected from the content)` },
  {
    flags: '--time-unit <unit>',
    help: `unit of numeric times: ${TIME_UNITS.join(', ')} (default: inferred from the first times)`,
  },
  {
    flags: '--map <fields>',
    help: 'rename fields, as FROM=TO: ts=time,client=process,event=type,op=f (a dot selects a nested field)',
    isRepeated: true,
  },
  {
    flags: '--rename <words>',
    help: 'rename types and operations, as FROM=TO: call=invoke,return=ok,put=write',
    isRepeated: true,
  },
  {
    flags: '--renumber',
    help: 'assign a new process to a client that continues after info, and allow gaps in indices (default)',
  },
  { flags: '--no-renumber', help: 'reject such files instead' },
  { flags: '--sort', help: 'sort the operations by time, for a file of several concatenated logs' },
  {
    flags: '--follow',
    help: 'check a file while it is written, like a pipe, until the first violation, Ctrl-C, --pid or --idle-timeout (see docs/how-to/online.md)',
  },
  { flags: '--pid <pid>', help: 'with --follow: the history ends when this process has exited' },
  {
    flags: '--idle-timeout <time>',
    help: 'with --follow: the history ends when the file has not grown for this time (30s)',
  },
  { flags: '--json', help: 'print the result as JSON' },
];
