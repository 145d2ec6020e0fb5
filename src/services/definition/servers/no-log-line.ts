import { types } from 'node:util';
import { crc32 } from 'node:zlib';
import type { Guarantee } from '../../../checkers/core/guarantee.ts';
import { type Anomaly, type Verdict, verdictOf } from '../../../checkers/core/verdict.ts';
import type { History } from '../../../history/history.ts';
import { cite, sentence, sentenceOf } from '../../../history/text/sentence.ts';
import { checkOptions, is } from '../../../support/options.ts';
import { LOG_MATCH, LOG_SEARCH, type LogMatch, type LogSearch, type OutputGuarantee } from './log-watcher.ts';
import { stateless } from './server-options.ts';

export interface NoLogLineOptions {
  /** The name shown in results, in kebab case. Must be unique within the test. Default: `no-log-line`. */
  readonly name?: string;
  /** The roles whose logs are checked. Default: all. */
  readonly roles?: readonly string[];
}

/**
 * The guarantee that no server writes a matching line to its standard output, its standard error or its `logFiles`. A
 * violation shows the first match of a host and the lines that follow it. If a log cannot be read, the verdict is `unknown`.
 *
 * @throws UnknownNameError for an unknown option; TypeError for an invalid argument
 *
 * @example
 * ```ts
 * import { noLogLine } from 'capcheck';
 *
 * const guarantees = [noLogLine(/DATA RACE/), noLogLine(/deadlock/i, { name: 'no-deadlock', roles: ['api'] })];
 * ```
 */
export function noLogLine(pattern: RegExp, options: NoLogLineOptions = {}): Guarantee {
  checkOptions('noLogLine()', options, { name: is.string, roles: is.nonEmpty(is.strings, `a list such as ['api']`) });
  const { name = 'no-log-line', roles } = options;
  if (!types.isRegExp(pattern)) throw new TypeError('noLogLine() takes a regular expression, such as /DATA RACE/.');
  const escapesAndClasses: readonly string[] = pattern.source.match(/\\.|\[(?:\\.|[^\]\\])*\]/g) ?? [];
  if (escapesAndClasses.includes('\\n'))
    throw new TypeError(`noLogLine() sees one line at a time, so ${pattern} cannot match its \\n; use $ instead.`);
  if (!/^[a-z0-9]+(-[a-z0-9]+)*$/.test(name)) throw new TypeError('noLogLine(): name must be in kebab case.');
  const id = crc32(`${stateless(pattern)} ${String(roles)}`);
  const guarantee: OutputGuarantee = {
    name,
    promise: 'No server logs a line that the test forbids.',
    evidence: 'white-box',
    anomalies: { 'forbidden-line': 'A server logged a line that the test forbids.' },
    isPrefixClosed: true,
    logPattern: { id, pattern: stateless(pattern), roles },
    check: (history) => check(history, id),
  };
  return guarantee;
}

function check(history: History, id: number): Verdict {
  const own = (f: string) => history.observations(f).filter(({ value }) => (value as LogMatch).id === id);
  const searches = new Map(own(LOG_SEARCH).map(({ process, value }) => [process, value as LogSearch]));
  const anomalies = own(LOG_MATCH).map((entry): Anomaly => {
    const { pattern, source, output } = entry.value as LogMatch;
    const lines = [...output, ...(searches.get(entry.process)?.output ?? [])];
    const logged = sentence`${cite.node(entry.process)} logged a line that matches ${pattern}`;
    return {
      kind: 'forbidden-line',
      headline: sentence`${logged}.`,
      ...sentence`At ${cite.time(entry.time)}, ${logged}${cite.entries(entry)}. From its ${source}:${sentenceOf([{ kind: 'output', lines }])}`,
    };
  });
  const exercised = { hosts: searches.size };
  const [reason] =
    searches.size === 0
      ? ['the run that recorded this history did not search the logs for this pattern']
      : [...searches.values()].flatMap(({ gaps }) => gaps);
  return anomalies.length > 0 || reason === undefined
    ? verdictOf(anomalies, exercised)
    : { verdict: 'unknown', exercised, reason };
}
