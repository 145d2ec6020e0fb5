import { countOf } from '../../src/history/text/plain-text.ts';
import { type Entry, idOf, type KnownBug, readEntries, readResult, type Release } from './entries.ts';
import { type Result, SEARCH_SECONDS } from './search.ts';

/** A short search is weak evidence, so the page does not say that a promise holds. */
const OUTCOMES = { holds: 'no violation', violated: '**violated**', untested: 'untested' };

/** The measured parts of docs/explanation/real-software.md as Markdown, by the names of their markers. */
export function formatMeasurements(): Readonly<Record<string, string>> {
  const entries = readEntries();
  const bugs = entries.filter((entry) => 'bad' in entry);
  const releases = entries.filter((entry) => 'release' in entry);
  const scored = bugs.filter(({ isScored }) => isScored !== false);
  const earlier = bugs.filter(({ isScored }) => isScored === false);
  return {
    score: formatScore(scored),
    bugs: formatBugs(scored),
    earlier: formatBugs(earlier),
    releases: formatReleases(releases),
  };
}

function formatScore(bugs: readonly KnownBug[]): string {
  const first = bugs.filter(({ firstScore }) => firstScore === 'found').length;
  const found = bugs.flatMap((bug) => readResult(bug, bug.bad) ?? []).filter(({ verdict }) => verdict === 'violated');
  const inTime = found.filter(({ cpuSeconds = Infinity }) => cpuSeconds <= SEARCH_SECONDS).length;
  const projects = new Set(bugs.map(({ project }) => project)).size;
  const recent = bugs.filter(({ fixed }) => fixed >= '2023').length;
  return [
    `The benchmark has ${bugs.length} bugs of ${projects} projects, ${recent} of them fixed in 2023 or later.`,
    `**The first attempt found ${first}. Now capcheck finds ${inTime}** within ${SEARCH_SECONDS} CPU seconds each, and ${found.length} in all.`,
  ].join('\n');
}

function formatBugs(bugs: readonly KnownBug[]): string {
  const rows = bugs.map((bug) => {
    const [bad, good] = [readResult(bug, bug.bad), readResult(bug, bug.good)];
    return [
      `[${bug.project} ${bug.bad}](${bug.report})`,
      bug.symptom,
      bug.firstScore ?? '',
      ...formatSearch(bad, bad?.verdict === 'violated' ? 'found' : '**missed**'),
      `${bug.good}: ${good === undefined ? 'not measured' : `${OUTCOMES[good.verdict]} in ${countOf(good.runs, 'run')}`}`,
    ];
  });
  const heading = ['version', 'symptom', 'at first', 'now', 'runs', 'CPU s', 'shrunk case', 'version with the fix'];
  return formatTable(heading, rows) + formatNotes(bugs);
}

function formatReleases(releases: readonly Release[]): string {
  const rows = releases.map((entry) => {
    const result = readResult(entry, entry.release);
    return [
      `[${entry.project} ${entry.release}](${entry.source})`,
      entry.promise,
      ...formatSearch(result, result && OUTCOMES[result.verdict]),
    ];
  });
  return formatTable(['release', 'promise', 'result', 'runs', 'CPU s', 'shrunk case'], rows) + formatNotes(releases);
}

function formatSearch(result: Result | undefined, outcome = ''): string[] {
  if (result === undefined) return ['not measured', '', '', ''];
  const { runs, cpuSeconds, shrunk } = result;
  const size = shrunk && `${countOf(shrunk.faults, 'fault')}, ${countOf(shrunk.operations, 'operation')}`;
  return [outcome, String(runs), String(cpuSeconds ?? ''), size ?? ''];
}

function formatTable(heading: readonly string[], rows: readonly (readonly string[])[]): string {
  return [heading, heading.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

function formatNotes(entries: readonly Entry[]): string {
  const items = entries.flatMap((entry) => {
    const finding = entry.finding && `See \`findings/${entry.finding}.sh\`.`;
    const sentences = [entry.case && `_${entry.case}_`, entry.note, finding].filter((text) => text !== undefined);
    const name = `**${entry.project} ${'bad' in entry ? entry.bad : entry.release}** (\`${idOf(entry)}\`).`;
    return sentences.length === 0 ? [] : [`\n- ${name} ${sentences.join(' ')}`];
  });
  return items.join('');
}
