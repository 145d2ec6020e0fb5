import { type FaultSpan, readFaultSpans } from '../../../checkers/core/cluster/fault-spans.ts';
import type { Guarantee } from '../../../checkers/core/guarantee.ts';
import { type Anomaly, verdictOf } from '../../../checkers/core/verdict.ts';
import { hasEffect } from '../../../history/fault-effects.ts';
import type { History } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { describeCode, describeExit, type Exit } from '../../../history/text/exit.ts';
import { cite, sentence, sentenceOf } from '../../../history/text/sentence.ts';
import { nameOfKind } from '../../../nemesis/faults/custom.ts';
import { namesDamagedFile } from '../../../nemesis/faults/disk-damage.ts';
import { findDefinition } from '../tests/defined-faults.ts';
import { allHosts, roleOf, type TestContent } from '../tests/test.ts';
import { type ServerOptions, stateless } from './server-options.ts';

type Servers = Pick<TestContent, 'nodes' | 'faults'>;

export const NO_UNEXPECTED_EXIT = 'no-unexpected-exit';

/** SIGFPE and SIGSEGV. A server may exit or abort when its disk fails, but these signals are never deliberate. */
const ACCIDENT_CODES = [136, 139];
/** A grace period after a fault ends, since a server that hit an error at the last moment takes time to exit. */
const STOPPING_NANOS = 1e9;

/** Guarantees that no process exits on its own. Part of every service test. Its notes list the tolerated exits. */
export function noUnexpectedExit(test: Servers): Guarantee {
  /** A crash loop has many exits, so group them by host, exit code and the reason they are tolerated. */
  const groupsOf = (history: History) => {
    const exits = history
      .observations('exit')
      .filter(({ process }) => allHosts(test).includes(String(process)))
      .map((entry) => ({ entry, excuse: excuseOf(test, history, entry) }));
    const groups = Map.groupBy(
      exits,
      ({ entry, excuse }) => `${entry.process} ${(entry.value as Exit).code} ${excuse}`,
    );
    return [...groups.values()].map((alike) => ({ ...alike[0]!, count: alike.length }));
  };
  return {
    name: NO_UNEXPECTED_EXIT,
    promise: 'A server keeps running, unless its own disk fails or the test expects the exit.',
    evidence: 'white-box',
    anomalies: { 'server-died': 'A server died by itself.' },
    isPrefixClosed: true,
    isImplicit: true,
    check(history) {
      const unexpected = history.view(groupsOf).filter(({ excuse }) => excuse === undefined);
      const anomalies = unexpected.map(({ entry, count }) => ({ ...anomalyOf(test, entry), count }));
      return verdictOf(anomalies, { exits: history.observations('exit').length });
    },
    notes: (history) =>
      history
        .view(groupsOf)
        .filter(({ excuse }) => excuse !== undefined)
        .map(({ entry, excuse }) => `${entry.process} exited ${excuse},${describeExit(entry.value)}`),
  };
}

function excuseOf(test: Servers, history: History, { process, value, index, time }: Operation): string | undefined {
  const host = String(process);
  const role = roleOf(test, host);
  const exit = value as Exit;
  if (exit.starting === true) return 'before it was first ready';
  const wipe = history.nemesis().findLast((entry) => entry.f === 'wipe' && entry.value === host && entry.index < index);
  const mayBeDeliberate = !ACCIDENT_CODES.includes(exit.code);
  const explains = (fault: FaultSpan): boolean => {
    const { kind, start, stop, targets = [] } = fault;
    if (!targets.includes(host) || start.index > index) return false;
    // A fault that finds no file to damage is just a restart.
    if (hasEffect(fault, 'damaged') && ![start, stop].some((entry) => namesDamagedFile(entry?.value, host)))
      return false;
    if (hasEffect(fault, 'damaged', 'wiped', 'rolled-back'))
      return mayBeDeliberate && start.index > (wipe?.index ?? -1);
    if (stop !== undefined && time > stop.time + STOPPING_NANOS) return false;
    return (mayBeDeliberate && hasEffect(fault, 'io-errors')) || isExpected(exit, findDefinition(test, kind, role));
  };
  const fault = history.view(readFaultSpans).findLast(explains);
  if (fault !== undefined) return `under the fault ${nameOfKind(fault.kind)}`;
  return isExpected(exit, test.nodes[role]) ? 'as expected' : undefined;
}

function isExpected(exit: Exit, { expectedExits = [] }: ServerOptions = {}): boolean {
  const hasLine = (pattern: RegExp): boolean => (exit.output ?? []).some((line) => stateless(pattern).test(line));
  return (
    expectedExits === true ||
    expectedExits.some(
      ({ code = exit.code, output }) => code === exit.code && (output === undefined || hasLine(output)),
    )
  );
}

function anomalyOf(test: Servers, entry: Operation): Anomaly {
  const exit = entry.value as Exit;
  const { code, terminated, output: lines = [] } = exit;
  const host = cite.node(entry.process);
  const died = terminated === true ? sentence`died while shutting down` : sentence`died by itself`;
  const advice = sentence`If that is intended, add \`${declarationOf(exit)}\` to the options of ${roleOf(test, String(entry.process))}.`;
  const output =
    lines.length === 0
      ? sentence`It printed nothing.`
      : sentence`Its last output:${sentenceOf([{ kind: 'output', lines }])}`;
  return {
    kind: 'server-died',
    headline: sentence`${host} ${died}.`,
    ...sentence`At ${cite.time(entry.time)}, ${host} ${died} with ${describeCode(code)}${cite.entries(entry)}. ${advice} ${output}`,
  };
}

/**
 * Suggests an `expectedExits` entry. It quotes the error's longest phrase, since numbers and ids vary between runs. A
 * single word is no phrase, because it would match unrelated exits.
 */
function declarationOf({ code, error, stderr, output = [] }: Exit): string {
  const phrases = (error ?? stderr ?? output.at(-1))?.match(/\b[a-z][a-z_-]*( [a-z][a-z_-]*)+\b/gi) ?? [];
  const [longest] = phrases
    .filter((phrase) => output.some((line) => line.includes(phrase)))
    .sort((a, b) => b.length - a.length);
  return `expectedExits: [{ code: ${code}${output.length === 0 ? '' : `, output: /${longest ?? '…'}/`} }]`;
}
