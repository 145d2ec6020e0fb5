import { scaleLinear } from 'd3-scale';
import { curveStepAfter, line } from 'd3-shape';
import type { VNode } from 'preact';
import { countOf, shareText } from '../../../history/text/plain-text.ts';
import type { Explanation, LikelihoodPoint } from '../../../search/explain/explanation.ts';
import type { PlanSize, ShrunkFrom } from '../../../search/shrink/shrunk-from.ts';
import { Section } from '../document.tsx';
import { PLOT, PlotFrame, TimeScale } from '../plots/frame.tsx';
import { isPrice } from '../report-view.ts';
import { activePeriods } from '../timeline/active-periods.ts';
import { round } from '../timeline/layout.ts';
import type { CaseView } from './case-view.ts';
import { droppedText, testedFactors } from './explanation-text.ts';

interface ExplainProps {
  readonly view: CaseView;
}

/** Results of shrinking and explaining: necessary faults and operations, and likelihood over time. */
export function ExplainSection({ view }: ExplainProps): VNode | null {
  const { explanation, shrunk } = view.failure ?? {};
  if (explanation === undefined && shrunk === undefined) return null;
  return (
    <Section id="explain" title={`What the ${isPrice(view.failure!.result) ? 'example' : 'failure'} requires`}>
      {shrunk !== undefined && <Shrunk shrunk={shrunk} />}
      {explanation !== undefined && (
        <>
          <Necessary view={view} explanation={explanation} />
          <LikelihoodPlot view={view} explanation={explanation} />
          <p class="quiet">Based on {countOf(explanation.runs, 'run')} of this plan, each with one change.</p>
        </>
      )}
    </Section>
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

interface LikelihoodProps {
  readonly view: CaseView;
  readonly explanation: Explanation;
}

/** The probability of the failure after each step of the run. */
function LikelihoodPlot({ view, explanation: { likelihood } }: LikelihoodProps): VNode | null {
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
  return (
    <div class="charts">
      <PlotFrame
        view={view}
        title="Probability of the failure"
        summary={`share of reruns that fail when the run continues from a step with new random choices: ${shareText(first.showing, first.futures)} from the beginning, ${shareText(last.showing, last.futures)} from the last step.`}
        x={x}
        y={y}
        marks={[0, 0.5, 1]}
        format={(value) => `${value * 100} %`}
      >
        <path class="likelihood" d={path(likelihood) ?? ''} />
        {likelihood.map((one, i) => (
          <circle key={i} class="likelihood" cx={x.at(one.atMicros * 1000)} cy={round(y(share(one)))} r={2.5} />
        ))}
      </PlotFrame>
    </div>
  );
}
