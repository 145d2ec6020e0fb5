import type { VNode } from 'preact';
import { isLivelock } from '../../../history/observations.ts';
import { countOf, instantText, listText } from '../../../history/text/plain-text.ts';
import { Section } from '../document.tsx';
import { Legend, type RowSizes } from '../timeline/lane-view.tsx';
import { lanesOf, panelsOf, type ShownWindow } from '../timeline/layout.ts';
import { layoutOf, PANEL_GAP, Patterns, PLOT_WIDTH, Timeline } from '../timeline/timeline.tsx';
import { type CaseView, isSmallRun } from './case-view.ts';
import { hasReplicaTable } from './replicas.ts';

const ZOOMED: RowSizes = { lane: 40, bar: 11 };

interface TimelinesProps {
  readonly view: CaseView;
  /** Time windows around the steps of the story; empty if there are none. */
  readonly windows: readonly ShownWindow[];
}

/**
 * Renders a static timeline around the violation, and an interactive timeline drawn by the page's script. To avoid
 * showing the same thing twice, the static timeline is hidden unless it skips pauses, and small runs get no interactive
 * timeline.
 */
export function Timelines({ view, windows }: TimelinesProps): VNode {
  const lanes = lanesOf(view);
  const layout = layoutOf(panelsOf(windows, PLOT_WIDTH, PANEL_GAP), lanes, view, ZOOMED);
  const size = `${countOf(view.history.invocations.length, 'operation')} in ${countOf(lanes.length, 'lane')}`;
  const isFolded = windows.length > 1 && isSmallRun(view);
  const interactive = (
    <>
      <div id="filter-place" class="filters" />
      <div id="timeline-place" class="picture" />
    </>
  );
  return (
    <Section id="timeline" title="Timeline">
      <Patterns />
      {windows.length > 0 && (
        <figure class={isFolded ? 'still' : windows.length > 1 ? 'still optional' : 'still fallback'}>
          <figcaption>
            <b>Around the violation</b>
            {view.isTimed
              ? `, ${listText(windows.map(stretchText))}`
              : '. The history has no times, so entries are evenly spaced'}
            .{view.faults.length > 0 && ' Shaded bands mark faults.'}
          </figcaption>
          <Timeline layout={layout} label="Operations around the violation, by client" hasLabels />
        </figure>
      )}
      {isFolded ? (
        <details class="explore">
          <summary>Explore the whole run ({size})</summary>
          {interactive}
        </details>
      ) : (
        <figure>
          <figcaption>
            <b>The run</b>, {size}.{!view.isTimed && ' The history has no times, so entries are evenly spaced.'}
          </figcaption>
          {interactive}
        </figure>
      )}
      <aside id="pin-place" class="pin" aria-label="The pinned operation" aria-live="polite" hidden />
      <Legend />
    </Section>
  );
}

function stretchText({ fromNanos, toNanos }: ShownWindow): string {
  return `${instantText(fromNanos)} to ${instantText(toNanos)}`;
}

const SAMPLES = [
  { class: 'delivered', d: 'M2 4L30 12', meaning: 'sent for another operation' },
  { class: 'chosen', d: 'M2 4L30 12', meaning: 'sent for a highlighted operation' },
  { class: 'upkeep', d: 'M2 4L30 12', meaning: 'background traffic' },
  { class: 'lost', d: 'M2 4L18 9M14 5L22 13M22 5L14 13', meaning: 'lost' },
  { class: 'delayed', d: 'M2 2L30 16', meaning: 'delayed' },
  { class: 'doubled', d: 'M2 4L30 12', meaning: 'duplicated' },
  { class: 'mark', d: 'M16 3L22 9L16 15L10 9Z', meaning: "a node's observation or annotation" },
  { class: 'leadership', d: 'M13 1H20V17H13Z', meaning: 'leadership of a group' },
  { class: 'leadership contested', d: 'M13 1H20V17H13Z', meaning: 'overlapping leadership' },
  { class: 'belief', d: 'M13 2H19M16 2V16M13 16H19', meaning: 'clock uncertainty interval' },
  { class: 'gap', d: 'M12 2H22V16H12Z', meaning: 'the node was down or paused' },
] as const;

/** Messages between nodes, for runs with a trace. The page's script draws them. */
export function SpaceTime({ view: { trace, history } }: { readonly view: CaseView }): VNode | null {
  if (trace === undefined) return null;
  return (
    <Section id="space-time" title="Messages between nodes">
      {history.operations.some(isLivelock) && (
        <p class="quiet">A livelock sends too many to show, so only the first and last are kept.</p>
      )}
      <div id="space-time-place" class="picture" />
      <details class="help">
        <summary>How to read this diagram</summary>
        <p class="quiet">
          This diagram covers the same time range as the timeline, with one column per node and time running downwards.
          It highlights the pinned operation's messages. If nothing is pinned, it highlights the operations behind the
          violation (or all operations, in a small service run). The blue edge marks where time is stretched to show
          individual messages.
        </p>
        <ul class="legend">
          {SAMPLES.map(({ class: name, d, meaning }) => (
            <li key={meaning}>
              <svg width={34} height={18} aria-hidden="true" class={`arrow ${name}`}>
                <path d={d} />
              </svg>
              {meaning}
            </li>
          ))}
        </ul>
      </details>
    </Section>
  );
}

/** The state of the replicas, if the nodes annotate it or a test has read it. The page's script draws it. */
export function Replicas({ view: { history, trace } }: { readonly view: CaseView }): VNode | null {
  if (!hasReplicaTable(history, trace?.annotations ?? [])) return null;
  return (
    <Section id="replicas" title="Replica state">
      <div id="replicas-place" />
    </Section>
  );
}
