// Chooses the moments that show how replicas diverge, as in the figures of the Raft paper.
import { isBrokenInvariant } from '../../../checkers/core/implicit-guarantees.ts';
import { disagreementIn } from '../../../history/observations.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { clipped, listText } from '../../../history/text/plain-text.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import type { CaseView } from '../case/case-view.ts';
import { electionsOf } from '../sequence/history-steps.ts';
import { briefValue } from '../sequence/label.ts';
import { type LocalRead, localReadsOf } from '../sequence/missing-value.ts';
import { compareNodes, nodesIn, type StepSequence } from '../sequence/step.ts';
import { LACKING, centreOf, chooseLog, differ, keyColumns, logOf, type StatesAt, plainColumns } from './columns.ts';
import { cutsOf, outageAt, statesAt } from './states.ts';

const MAX = { panels: 8, panelsWithoutLog: 3, positions: 5, elections: 40, valueLength: 160 };
/** With more panels than this, those that leave the central position alone are dropped. */
const FEW_PANELS = 6;
/** When to look at the servers, relative to an election. */
const AROUND_ELECTION_MICROS = [-1, 2_000, 20_000];

export interface Panels {
  /** The names of the columns before the log. */
  readonly fields: readonly string[];
  readonly log: string | undefined;
  readonly positions: readonly number[];
  /** The end of the longest log, which may lie beyond `positions`. */
  readonly lastPosition?: number;
  readonly panels: readonly Panel[];
  /** Whether the divergence is itself the violation. */
  readonly isViolation: boolean;
}

interface Panel extends Frame {
  readonly caption: string;
}

interface Frame {
  readonly nanos: number;
  readonly rows: readonly ServerRow[];
  /** The latest election, if the servers form one group. */
  readonly election: Operation | undefined;
}

interface ServerRow {
  readonly server: string;
  readonly outage: string | undefined;
  readonly values: readonly string[];
  /** Undefined at a position without an entry. */
  readonly entries: readonly unknown[];
  /** What is compared from one panel to the next: the entries, and the copies of keys. */
  readonly data: readonly unknown[];
  /** The position of its commit in the broken agreement, from that commit on and while it has the entry. */
  readonly commit: number | undefined;
}

/** One of the two commits of a broken agreement. */
interface Commit {
  readonly server: string;
  readonly nanos: number;
  readonly position: number;
  readonly log: readonly unknown[];
}

/** The times at which a panel may be drawn: around each election, and at each result or report in the diagram. */
export function momentsOf(view: CaseView, { steps }: StepSequence): readonly number[] {
  const results = steps.filter(({ type, isViolation }) => type === 'completion' || isViolation === true);
  const endNanos = results.at(-1)?.nanos ?? 0;
  const reigns = electionsOf(view)
    .flatMap((elections) => elections.slice(-MAX.elections))
    .flatMap(({ time }) => AROUND_ELECTION_MICROS.map((micros) => time + micros * NANOS_PER_MICRO))
    .filter((nanos) => nanos > 0 && nanos < endNanos);
  return [...new Set([...reigns, ...results.map(({ nanos }) => nanos)])].sort((a, b) => a - b);
}

/** Undefined unless replicas are seen to diverge in something that the violation is about. */
export function statePanels(view: CaseView, sequence: StepSequence): Panels | undefined {
  const broken = view.history.operations.find(isBrokenInvariant);
  const disagreement = broken && disagreementIn(broken);
  const momentAt = (nanos: number): StatesAt => ({ nanos, states: statesAt(sequence, nanos) });
  const moments = momentsOf(view, sequence)
    .filter((nanos) => disagreement === undefined || nanos <= broken!.time)
    .map(momentAt);
  const described = new Set(sequence.states?.flatMap((one) => (one.isDescribed ? Object.keys(one.fields) : [])));
  const log = chooseLog(described, moments, sequence.names, disagreement);
  const keys = keyColumns(view, described, moments);
  const logAt = ({ states }: StatesAt, server: string): readonly unknown[] | undefined =>
    log === undefined ? undefined : logOf(states.get(server)?.[log]);

  const lifelines = new Set(sequence.steps.filter(({ role }) => role === 'chosen').flatMap(nodesIn));
  const members = moments.flatMap((moment) => [
    ...[...moment.states.keys()].filter((server) => logAt(moment, server) ?? (log === undefined && disagreement)),
    ...keys
      .flatMap(([, at]) => [...at(moment)])
      .flatMap(([server, text]) => (text !== LACKING || lifelines.has(server) ? [server] : [])),
  ]);
  const servers = [...new Set(members)].sort(compareNodes);
  const plain = log !== undefined || disagreement !== undefined ? plainColumns(moments, servers) : [];
  const columns = [...plain, ...keys];
  if (log === undefined && columns.length === 0) return panelOfReads(view);

  const commits: Commit[] = [];
  if (disagreement !== undefined) {
    const { position, earlier } = disagreement;
    const add = (server: string, nanos: number): void =>
      void commits.push({ server, nanos, position, log: logAt(momentAt(nanos), server) ?? [] });
    add(earlier.server, earlier.micros * NANOS_PER_MICRO);
    add(String(broken!.process), broken!.time);
  }
  // A list can't say whether its positions count from 0 or from 1, but a disagreement shows it.
  const first = Number(differ(commits.map((commit) => commit.log[commit.position - 1])));
  const logs = moments.flatMap((moment) => servers.map((server) => logAt(moment, server) ?? []));
  const centre =
    disagreement === undefined
      ? centreOf(logs, logs.slice(-servers.length), sequence.names)
      : disagreement.position - first;
  const indices = Array.from({ length: MAX.positions }, (_, i) => Math.max(0, centre - 1) + i).filter((index) =>
    logs.some((entries) => entries[index] !== undefined),
  );
  const groups = electionsOf(view).filter((group) => group.some(({ process }) => servers.includes(String(process))));

  const frameAt = (moment: StatesAt): Frame => {
    const { nanos } = moment;
    const texts = columns.map(([, at]) => at(moment));
    const rows = servers.map((server): ServerRow => {
      const own = logAt(moment, server) ?? [];
      const entries = indices.map((index) => own[index]);
      const values = texts.map((text) => text.get(server) ?? '');
      const copies = values
        .slice(log === undefined ? 0 : plain.length)
        .map((text) => (text === '' || text === LACKING ? undefined : text));
      const commit = commits.find(
        (one) => one.server === server && one.nanos <= nanos && !differ([own[centre], one.log[centre]]),
      );
      const outage = outageAt(sequence, server, nanos);
      return { server, outage, values, entries, data: [...entries, ...copies], commit: commit?.position };
    });
    return {
      nanos,
      rows,
      election: groups.length === 1 ? groups[0]!.findLast(({ time }) => time <= nanos) : undefined,
    };
  };
  const rowWhenCut = (server: string, after: number, until: number): ServerRow | undefined => {
    const cut = cutsOf(sequence).find(
      ({ node, fromNanos }) => node === server && after < fromNanos && fromNanos <= until,
    );
    return cut && frameAt(momentAt(cut.fromNanos)).rows.find((row) => row.server === server);
  };
  const shown = chooseFrames(moments.map(frameAt), commits, indices.indexOf(centre));
  return {
    fields: columns.map(([name]) => name),
    log,
    positions: indices.map((index) => index + first),
    lastPosition: Math.max(...logs.map(({ length }) => length)) - 1 + first,
    panels: shown.map((frame, i) => {
      const next = groups.flat().find(({ time }) => time - frame.nanos === NANOS_PER_MICRO);
      const caption = [
        next && `just before the election of ${next.process}`,
        captionOf(frame, shown[i - 1], commits, log, rowWhenCut),
      ];
      return { ...frame, caption: caption.filter(Boolean).join(': ') };
    }),
    isViolation: disagreement !== undefined,
  };
}

/** For servers that describe no state: the last answer of each to the cited read, if they differ. */
function panelOfReads(view: CaseView): Panels | undefined {
  const all = localReadsOf(view);
  const requestOf = ({ invocation }: LocalRead): string => view.wording.request(invocation);
  const cited = all.findLast(({ invocation }) => view.citations.of(invocation.invoke) !== undefined);
  if (cited?.invocation.invoke['final?'] !== true) return undefined;
  const final = all.filter((read) => read.invocation.invoke['final?'] === true && requestOf(read) === requestOf(cited));
  const values = new Map(final.map(({ server, invocation }) => [server, invocation.completion!.value]));
  if (!differ([...values.values()])) return undefined;
  const rows = [...values.keys()].sort(compareNodes).map((server): ServerRow => {
    const text = clipped(briefValue(values.get(server)), MAX.valueLength);
    return { server, outage: undefined, values: [text], entries: [], data: [], commit: undefined };
  });
  const panel = { nanos: cited.invocation.invoke.time, rows, election: undefined, caption: 'final reads' };
  return { fields: [requestOf(cited)], log: undefined, positions: [], panels: [panel], isViolation: false };
}

/**
 * Keeps the commits, and the changes. Of those in one reign, the last stands for all.
 *
 * @param centre the column of the position that matters most, or -1 without a log
 */
function chooseFrames(frames: readonly Frame[], commits: readonly Commit[], centre: number): readonly Frame[] {
  const isCommit = ({ nanos }: Frame): boolean => commits.some((commit) => commit.nanos === nanos);
  const changing = (all: readonly Frame[], partOf: (row: ServerRow) => readonly unknown[]): readonly Frame[] => {
    const dataOf = (frame: Frame | undefined): unknown =>
      frame?.rows.map(partOf) ?? all[0]!.rows.map((row) => partOf(row).map(() => null));
    return all.filter((frame, i) => isCommit(frame) || differ([dataOf(frame), dataOf(all[i - 1])]));
  };
  const changes = changing(frames, ({ data }) => data);
  if (centre < 0) return changes.filter((frame, i) => isCommit(frame) || i >= changes.length - MAX.panelsWithoutLog);
  const reigns = [...Map.groupBy(changes, (frame) => frame.election ?? frame).values()];
  const all = reigns.flatMap((reign) => (reign.some(isCommit) ? reign.filter(isCommit) : reign.slice(-1)));
  const few = all.length <= FEW_PANELS ? all : changing(all, ({ entries }) => [entries[centre]]);
  return few.filter((frame, i) => isCommit(frame) || i > few.length - MAX.panels);
}

/**
 * What has happened since the previous panel.
 *
 * @param rowWhenCut a server as it was when it was cut off between two times, if it was
 */
function captionOf(
  { nanos, rows, election }: Frame,
  previous: Frame | undefined,
  commits: readonly Commit[],
  log: string | undefined,
  rowWhenCut: (server: string, after: number, until: number) => ServerRow | undefined,
): string {
  const verbOf = ({ server, data }: ServerRow, i: number): string => {
    const before = previous?.rows[i]!.data ?? data;
    if (!differ([before, data])) return '';
    const hasGained = before.every((entry, at) => entry === undefined || !differ([entry, data[at]]));
    const verb = log === undefined ? 'changed' : `${hasGained ? 'gained' : 'lost'} entries`;
    const cut = rowWhenCut(server, previous!.nanos, nanos);
    return cut !== undefined && !differ([cut.data, data]) ? `${verb} before the cut` : verb;
  };
  const changes = [
    ...Map.groupBy(
      rows.map((row, i) => ({ row, verb: verbOf(row, i) })),
      ({ verb }) => verb,
    ),
  ].map(([verb, alike]) => {
    const servers = listText(alike.map(({ row }) => row.server));
    return verb && `${servers} ${verb}`;
  });
  return [
    election !== undefined && election !== previous?.election && `${election.process} leads`,
    ...changes,
    ...commits.map(({ server, position, nanos: when }) => when === nanos && `${server} commits position ${position}`),
  ]
    .filter(Boolean)
    .join('; ');
}
