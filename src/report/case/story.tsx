import { type ComponentChildren, Fragment, type VNode } from 'preact';
import { findGuarantee } from '../../claims/guarantees.ts';
import type { Invocation } from '../../history/history.ts';
import type { Explanation } from '../../search/explain/explanation.ts';
import { type FaultInterval, faultText } from '../faults.ts';
import { observedSentence } from '../../text/observed-sentence.ts';
import { operationSentence, outcomeSentence } from '../../text/operation-sentence.ts';
import { extraFields, extraText, keysOf } from '../../text/operation-text.ts';
import { caseCommand, clipped, countOf, durationText, listText, words } from '../../text/plain-text.ts';
import { clientName, nameOfClient, overlaps } from '../timeline/layout.ts';
import { type CaseView, momentText } from './case-view.ts';
import { plainWitness } from './plain-witness.ts';
import type { Cited } from './rows.ts';

const TEXT_LENGTH = 260;
const MOST_STEPS = 26;
/** Runs up to this size, such as most shrunk ones, are told completely. */
const FEW_OPERATIONS = 6;
const MOST_RELATED = 8;
/** More faults than these are summarized in one step. */
const MOST_FAULTS = 4;

interface StoryEntry {
  readonly atNanos: number;
  readonly content: VNode;
}

/** The violation as a list of steps, sorted by time: faults, operations, and the violated guarantee. */
export function Story({ view }: { readonly view: CaseView }): VNode | null {
  const { citations, witness, claim } = view;
  const promise = witness === undefined ? undefined : findGuarantee(witness.guarantee, claim)?.promise;
  const { cited } = citations;
  if (cited.length === 0) return null;
  const faults = faultSteps(view);
  const alike = groupAlike(view, cited, faults);
  const steps = [
    ...faults,
    ...alike.slice(0, MOST_STEPS).map((group) => citedStep(view, group)),
    ...otherSteps(view, alike.length),
  ];
  steps.sort((a, b) => a.atNanos - b.atNanos);
  return (
    <section aria-labelledby="story" class="story">
      <h2 id="story">What happened</h2>
      <ol class="story-steps">
        {steps.map(({ content }, nth) => (
          <li key={nth}>{content}</li>
        ))}
        {neededConditions(view).map(({ name, without }) => (
          <li key={name}>
            <span class="when">and</span>
            <span>
              {name} had its part: the run passes when {without}.
            </span>
          </li>
        ))}
        {witness !== undefined && (
          <li class="verdict-step">
            <span class="when">so</span>
            <span>
              the guarantee <b>{words(witness.guarantee)}</b> is violated
              {promise !== undefined && (
                <>
                  : <q>{promise}</q>
                </>
              )}
            </span>
          </li>
        )}
      </ol>
      {view.failure !== undefined && view.needed === undefined && view.faults.length > 0 && (
        <p class="quiet">
          These faults were in force. Which of them the failure needs is found by{' '}
          <code>{caseCommand('shrink', view.failure.caseFile)}</code>
        </p>
      )}
      {alike.length > MOST_STEPS && (
        <p class="quiet">
          {countOf(alike.length - MOST_STEPS, 'further step')} can be found in the table of operations.
        </p>
      )}
    </section>
  );
}

/** Necessary conditions of the failure other than faults. */
function neededConditions({ failure }: CaseView): Explanation['conditions'] {
  return failure?.explanation?.conditions.filter(({ isNecessary }) => isNecessary) ?? [];
}

/** End of the last cited entry. Later events can't have caused the violation. */
function violationEnd({ citations }: CaseView): number {
  return Math.max(...citations.cited.map(({ first, invocation }) => invocation?.completion?.time ?? first.time));
}

/**
 * Operations that are not cited, but explain the violation: those that were tested as necessary; otherwise all of a
 * small run; otherwise those in the first sentences; otherwise, if few are cited, the last ones on the keys that the
 * checker names.
 */
function otherSteps(view: CaseView, citedCount: number): readonly StoryEntry[] {
  const { history, citations, failure } = view;
  const tried = failure?.explanation?.operations;
  const isMinimal = failure?.shrunk?.end === 'minimal';
  // A later operation can't cause the violation, but it may be needed to show it: a read that reveals the order of writes.
  const end = isMinimal || Array.isArray(tried) ? Infinity : violationEnd(view);
  const others = history.invocations.filter(({ invoke }) => citations.of(invoke) === undefined && invoke.time < end);
  const needed = new Set(tried?.flatMap(({ line, isNecessary }) => (isNecessary ? [line] : [])));
  const isSmall = history.invocations.length <= FEW_OPERATIONS || isMinimal;
  const names = namedIn(view);
  const named = others.filter(({ invoke }) => names.has(invoke.index));
  const related = isSmall ? others : named.length > 0 ? named : citedCount > 1 ? [] : lastRelated(view, others);
  const told =
    tried === undefined || tried === null ? related : others.filter(({ invoke }) => needed.has(invoke.index));
  return told.slice(-MOST_STEPS).map((invocation) => {
    const { invoke, completion } = invocation;
    const toNanos = completion?.time ?? view.endNanos;
    const content = (
      <Line view={view} atNanos={invoke.time}>
        <OperationSentence view={view} operation={{ first: invoke, invocation, fromNanos: invoke.time, toNanos }} />
      </Line>
    );
    return { atNanos: invoke.time, content };
  });
}

function lastRelated(view: CaseView, others: readonly Invocation[]): readonly Invocation[] {
  const names = new Set(sentenceOf(view).match(/[\w.-]+/g));
  return others
    .filter((invocation) => invocation.outcome !== 'fail' && keysOf(invocation).some((key) => names.has(key)))
    .slice(-MOST_RELATED);
}

/** Indices of the operations in the sentence below the headline. */
function namedIn(view: CaseView): ReadonlySet<number> {
  const parts = view.witness === undefined ? [] : plainWitness(view, view.witness.anomaly);
  return new Set(parts.flatMap((part) => (typeof part === 'string' ? [] : [part.index])));
}

/**
 * Faults that began before the end of the violation: the necessary ones, if known. Otherwise those that were active
 * during the cited operations or, if none was, the last two before them, which may have left effects.
 */
function faultSteps(view: CaseView): readonly StoryEntry[] {
  const { cited } = view.citations;
  const end = violationEnd(view);
  const { needed } = view;
  const earlier = oneOfEach(view).filter((fault) => fault.fromNanos < end);
  const during = earlier.filter(({ toNanos }) => toNanos > (cited[0]?.fromNanos ?? 0));
  const inForce = during.length > 0 ? during : earlier.slice(-2);
  const told = needed === undefined ? inForce : earlier.filter(({ id }) => id !== undefined && needed.has(id));
  const [first] = told;
  if (first === undefined) return [];
  if (told.length <= MOST_FAULTS) return told.map((fault) => faultStep(view, fault));
  return [
    {
      atNanos: first.fromNanos,
      content: (
        <Line view={view} atNanos={first.fromNanos}>
          {told.length} faults {standingOf(view)}, the first from here on:{' '}
          {told.map(({ number, kind }, nth) => (
            <Fragment key={number}>
              {nth > 0 && ', '}
              <a href={`#fault-${number}`}>
                {number} ({words(kind)})
              </a>
            </Fragment>
          ))}
          .
        </Line>
      ),
    },
  ];
}

/** One interval for each fault, if possible of the planned kind: a restart loop has one for each of its crashes, too. */
function oneOfEach({ faults, failure }: CaseView): readonly FaultInterval[] {
  const planned = new Map(failure?.run.plan.faults.map(({ id, kind }) => [id, kind]));
  const chosen = new Map<number | undefined, FaultInterval>();
  for (const fault of faults) {
    const known = chosen.get(fault.id);
    const kind = planned.get(fault.id ?? -1);
    if (known === undefined || (known.kind !== kind && fault.kind === kind)) chosen.set(fault.id, fault);
  }
  return faults.filter((fault) => fault.id === undefined || chosen.get(fault.id) === fault);
}

/** The common description of summarized faults. */
function standingOf({ needed, failure }: CaseView): string {
  if (needed === undefined) return 'are in force';
  return failure?.neededKinds === undefined ? 'are needed' : 'are of the kind that is needed';
}

function faultStep(view: CaseView, fault: FaultInterval): StoryEntry {
  const { fromNanos, toNanos, stop, number } = fault;
  const length = view.isTimed
    ? durationText(Math.round((toNanos - fromNanos) / 1000))
    : `until ${momentText(view, toNanos)}`;
  return {
    atNanos: fromNanos,
    content: (
      <Line view={view} atNanos={fromNanos}>
        <a class="fault-number" href={`#fault-${number}`}>
          Fault {number}
        </a>{' '}
        {clipped(faultText(fault, view.topology), TEXT_LENGTH)}{' '}
        <span class="quiet">{stop === undefined ? 'It lasts to the end.' : `It lasts ${length}.`}</span>
      </Line>
    ),
  };
}

/**
 * Consecutive cited entries with the same content, such as several replicas in one state, or several reads of one
 * value.
 */
type Alike = readonly [Cited, ...Cited[]];

/** A fault between two entries keeps them apart: it would be told after what it has caused. */
function groupAlike(view: CaseView, cited: readonly Cited[], faults: readonly StoryEntry[]): readonly Alike[] {
  const groups: [Cited, ...Cited[]][] = [];
  for (const one of cited) {
    const last = groups.at(-1);
    const isParted = faults.some(({ atNanos }) => atNanos > (last?.[0].first.time ?? 0) && atNanos < one.first.time);
    if (last !== undefined && !isParted && sayingOf(view, last[0]) === sayingOf(view, one)) last.push(one);
    else groups.push([one]);
  }
  return groups;
}

/** The content of an entry without its process and time, to compare entries. */
function sayingOf(view: CaseView, { first, invocation }: Cited): string {
  const sentence = invocation === undefined ? observedSentence(first, sentenceOf(view)) : operationSentence(invocation);
  return `${invocation?.outcome ?? ''} ${first.f} ${sentence}`;
}

function sentenceOf({ witness }: CaseView): string {
  return witness?.anomaly.message ?? '';
}

function citedStep(view: CaseView, group: Alike): StoryEntry {
  const [cited] = group;
  const { first } = cited;
  return {
    atNanos: first.time,
    content: (
      <Line view={view} atNanos={first.time}>
        {group.map((one) => (
          <a
            key={one.letter}
            class="letter"
            href={`#near-${one.first.index}`}
            aria-label={`${one.letter}, operation ${one.first.index}`}
          >
            {one.letter}
          </a>
        ))}
        {group.length === 1 ? (
          <OperationSentence view={view} operation={cited} />
        ) : (
          <GroupSentence view={view} group={group} />
        )}
      </Line>
    ),
  };
}

/** The common outcome of a group. */
const ENDINGS = {
  ok: ' All were answered.',
  fail: ' All were refused.',
  info: ' Their outcomes stay unknown.',
} as const;

function GroupSentence({ view, group }: { readonly view: CaseView; readonly group: Alike }): VNode {
  const [{ first, invocation }] = group;
  const names = [...new Set(group.map((one) => nameOf(view, one)))];
  const times = [...new Set(group.map((one) => momentText(view, one.first.time)))];
  const what = invocation === undefined ? observedSentence(first, sentenceOf(view)) : operationSentence(invocation);
  const when = times.length > 1 ? ` (at ${listText(times)})` : '';
  return (
    <>
      {names.length > 1 && 'Each of '}
      <b>{listText(names)}</b> {clipped(what, TEXT_LENGTH)}
      {names.length === 1 && (group.length === 2 ? ', twice' : `, ${group.length} times`)}
      {when}.{invocation !== undefined && ENDINGS[invocation.outcome]}{' '}
      <span class="quiet">{meanwhileOf(view, group[0])}</span>
    </>
  );
}

function nameOf(view: CaseView, { first }: Cited): string {
  return typeof first.process === 'string' ? first.process : nameOfClient(view, first.process);
}

interface LineProps {
  readonly view: CaseView;
  readonly atNanos: number;
  readonly children: ComponentChildren;
}

function Line({ view, atNanos, children }: LineProps): VNode {
  return (
    <>
      <span class="when">{momentText(view, atNanos)}</span>
      <span>{children}</span>
    </>
  );
}

/** An operation or observation in the story, cited or not. */
type StoryOperation = Omit<Cited, 'letter'>;

interface OperationProps {
  readonly view: CaseView;
  readonly operation: StoryOperation;
}

function OperationSentence({ view, operation }: OperationProps): VNode {
  const { first, invocation } = operation;
  const meanwhile = meanwhileOf(view, operation);
  if (invocation === undefined)
    return (
      <>
        <b>{String(first.process)}</b>{' '}
        {clipped(observedSentence(first, view.witness?.anomaly.message ?? ''), TEXT_LENGTH)}.{' '}
        <span class="quiet">{meanwhile}</span>
      </>
    );
  const extra = invocation.completion === undefined ? undefined : extraFields(invocation.completion);
  const took = view.isTimed ? operation.toNanos - operation.fromNanos : undefined;
  return (
    <>
      <b>{clientName(view, Number(first.process))}</b> {clipped(operationSentence(invocation), TEXT_LENGTH)}.{' '}
      <span class="ending">{outcomeSentence(invocation, took)}</span>{' '}
      <span class="quiet">
        {[...(extra === undefined ? [] : [clipped(extraText(extra), TEXT_LENGTH)]), meanwhile]
          .filter(Boolean)
          .join('; ')}
      </span>
    </>
  );
}

/**
 * The faults that were active during the operation and may have caused the violation, and whether it was after the
 * heal.
 */
function meanwhileOf(view: CaseView, operation: StoryOperation): string {
  const faults = oneOfEach(view)
    .filter((fault) => overlaps(fault, operation) && (view.needed?.has(fault.id ?? -1) ?? true))
    .map(({ number }) => String(number));
  const parts = [
    ...(faults.length > 0 ? [`during ${faults.length === 1 ? 'fault' : 'faults'} ${listText(faults)}`] : []),
    ...(view.faults.length > 0 && view.healNanos !== undefined && operation.first.time >= view.healNanos
      ? ['after all faults were over']
      : []),
  ];
  return parts.join(', ');
}
