import { scaleLinear } from 'd3-scale';
import { curveStepAfter, line } from 'd3-shape';
import type { VNode } from 'preact';
import { countOf, instantText, shareText } from '../../../history/text/plain-text.ts';
import type { Explanation, LikelihoodPoint, CausalEvent, NearestPassing } from '../../../search/explain/explanation.ts';
import type { PlanSize, ShrunkFrom } from '../../../search/shrink/shrunk-from.ts';
import { ScrollTable, ValueCell } from '../document.tsx';
import { PLOT, PlotFrame, TimeScale } from '../plots/frame.tsx';
import { activePeriods } from '../timeline/active-periods.ts';
import { round } from '../timeline/layout.ts';
import type { CaseView } from './case-view.ts';
import { changeClause, droppedText, entrySentence, linkSentence, testedFactors } from './explanation-text.ts';

interface ExplainProps {
  readonly view: CaseView;
}

/**
 * Results of shrinking and explaining: necessary faults and operations, likelihood over time, the nearest passing run.
 */
export function ExplainSection({ view }: ExplainProps): VNode | null {
  const { explanation, shrunk } = view.failure ?? {};
  if (explanation === undefined && shrunk === undefined) return null;
  return (
    <section aria-labelledby="explain">
      <h2 id="explain">What the failure requires</h2>
      {shrunk !== undefined && <Shrunk shrunk={shrunk} />}
      {explanation !== undefined && (
        <>
          <Necessary view={view} explanation={explanation} />
          <LikelihoodPlot view={view} explanation={explanation} />
          <Links view={view} links={explanation.links} />
          <NearestPassingRun nearest={explanation.nearestPassing} />
          <p class="quiet">Based on {countOf(explanation.runs, 'run')} of this plan, each with one change.</p>
        </>
      )}
    </section>
  );
}

function Shrunk({ shrunk: { before, after, runs, end } }: { readonly shrunk: ShrunkFrom }): VNode {
  const sizeText = ({ faults, operations }: PlanSize): string =>
    `${before.faults === 0 ? '' : `${countOf(faults, 'fault')} and `}${countOf(operations, 'operation')}`;
  return (
    <p>
      Shrinking reduced the run from {sizeText(before)} to {sizeText(after)};{' '}
      {end === 'minimal' ? 'removing anything more makes it pass' : 'it stopped early, so a smaller case may exist'} (
      {countOf(runs, 'run')} tried).
    </p>
  );
}

function Necessary({ view, explanation }: ExplainProps & { readonly explanation: Explanation }): VNode {
  const dropped = droppedText(explanation);
  return (
    <>
      <p>The run was repeated without each of these in turn:</p>
      <ul class="necessity">
        {testedFactors(view, explanation).map(({ text, href, isNecessary }) => (
          <li key={text} class={isNecessary ? 'needed' : 'spare'}>
            <b>{isNecessary ? '● required' : '○ not required'}</b>{' '}
            {href === undefined ? text : <a href={href}>{text}</a>}
          </li>
        ))}
      </ul>
      {explanation.operations === null && (
        <p class="quiet">Too many operations to test individually. Shrink the case first.</p>
      )}
      {dropped !== '' && <p class="quiet">Removed by shrinking: {dropped}.</p>}
    </>
  );
}

const MAX = 60;

/** The causal steps from the faults to the anomaly, sorted by time. */
function Links({ view, links }: { readonly view: CaseView; readonly links: readonly CausalEvent[] }): VNode | null {
  if (links.length === 0) return null;
  return (
    <details>
      <summary>Causal chain, {countOf(links.length, 'step')}</summary>
      <ol class="steps">
        {links.slice(0, MAX).map((link, i) => (
          <li key={i} class={link.kind === 'message' && link.arrivedMicros === null ? 'bad' : undefined}>
            <span class="when">{instantText(link.atMicros * 1000)}</span> {linkSentence(view, link)}
          </li>
        ))}
      </ol>
      {links.length > MAX && <p class="quiet">{countOf(links.length - MAX, 'more step')} not shown.</p>}
    </details>
  );
}

/** Compares the failing run with the passing run that stays identical to it for longest. */
function NearestPassingRun({ nearest }: { readonly nearest: NearestPassing | null }): VNode | null {
  if (nearest === null) return null;
  const { change, sharedMessages, firstMessage, firstAnswer } = nearest;
  return (
    <>
      <p>
        The nearest passing run is this run {changeClause(change)}. The first {countOf(sharedMessages, 'message')} are
        the same in both.
      </p>
      <ScrollTable caption="Where the two runs diverge">
        <thead>
          <tr>
            <th scope="col">first difference</th>
            <th scope="col">this run</th>
            <th scope="col">passing run</th>
          </tr>
        </thead>
        <tbody>
          <Difference name="message" texts={firstMessage} />
          <Difference name="response to a client" texts={firstAnswer} />
        </tbody>
      </ScrollTable>
    </>
  );
}

function Difference({ name, texts }: { readonly name: string; readonly texts: NearestPassing['firstAnswer'] }): VNode {
  return (
    <tr>
      <th scope="row">{name}</th>
      <td>
        <ValueCell text={texts.failing ?? 'nothing more'} />
      </td>
      <td>
        <ValueCell text={texts.passing ?? 'nothing more'} />
      </td>
    </tr>
  );
}

interface LikelihoodProps {
  readonly view: CaseView;
  readonly explanation: Explanation;
}

/** The probability of the failure after each step of the run. A jump shows the decisive step. */
function LikelihoodPlot({ view, explanation: { likelihood, jump } }: LikelihoodProps): VNode | null {
  const [first] = likelihood;
  const last = likelihood.at(-1);
  if (first === undefined || last === undefined || likelihood.length < 2) return null;
  const x = new TimeScale(activePeriods({ ...view, endNanos: last.atMicros * 1000 * 1.05 }));
  const y = scaleLinear([0, 1], [PLOT.height - PLOT.bottom, PLOT.top]);
  const share = ({ showing, futures }: LikelihoodPoint): number => (futures === 0 ? 0 : showing / futures);
  const path = line<LikelihoodPoint>(
    ({ atMicros }) => x.at(atMicros * 1000),
    (point) => round(y(share(point))),
  ).curve(curveStepAfter);
  const point = jump === null ? undefined : likelihood[jump];
  const reported =
    point === undefined
      ? ''
      : ` The decisive step: ${point.line === null ? 'at the beginning' : entrySentence(view, point.line)}.`;
  return (
    <div class="charts">
      <PlotFrame
        view={view}
        title="Probability of the failure"
        summary={`share of reruns that fail when the run continues from a step with new random choices: ${shareText(first.showing, first.futures)} from the beginning, ${shareText(last.showing, last.futures)} from the last step.${reported}`}
        x={x}
        y={y}
        marks={[0, 0.5, 1]}
        format={(value) => `${value * 100} %`}
      >
        <path class="likelihood" d={path(likelihood) ?? ''} />
        {likelihood.map((one, i) => (
          <circle
            key={i}
            class={i === jump ? 'likelihood jump' : 'likelihood'}
            cx={x.at(one.atMicros * 1000)}
            cy={round(y(share(one)))}
            r={i === jump ? 5 : 2.5}
          />
        ))}
      </PlotFrame>
    </div>
  );
}
