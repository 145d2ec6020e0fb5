import type { VNode } from 'preact';
import { listText } from '../../../history/text/plain-text.ts';
import type {
  CodePlace,
  Comparison,
  DifferingAction,
  Listing,
  VariantChange,
} from '../../../search/explain/diagnosis.ts';
import { Section } from '../document.tsx';
import type { CaseView } from './case-view.ts';
import { Diff } from './cited-sentence.tsx';
import { actionText, differenceTitle, inconclusiveText, suspectText } from './explanation-text.ts';

/** One line for the first screen, with the most certain place in the code that the page knows. */
export function Where({ view: { failure, witness } }: { readonly view: CaseView }): VNode | null {
  if (witness === undefined) return null;
  const { changes = [], comparison } = failure?.diagnosis ?? {};
  const changed = changes.map(({ name, own }) => (typeof own === 'string' ? name : `${name} (${own.place})`));
  const [suspect] = comparison?.kind === 'differs' ? [...comparison.suspects, ...(comparison.own?.stack ?? [])] : [];
  const linked = changed.length > 0 ? listText(changed) : suspect && `${suspect.name} (${suspect.place})`;
  const { source, kind } = witness.anomaly;
  const line =
    source === undefined
      ? failure?.sequence?.where
      : { place: source, text: kind === 'livelock' ? 'loops' : 'asserts the invariant' };
  if (linked === undefined && line === undefined) return null;
  return (
    <p class="where">
      <b>Where:</b> {linked === undefined ? <code>{line!.place}</code> : <a href="#code">{linked}</a>}{' '}
      {linked === undefined && line!.text}
    </p>
  );
}

/** Where the bug is: what a variant changes, and the first action that differs from the correct code. */
export function CodeSection({ view }: { readonly view: CaseView }): VNode | null {
  const { changes = [], comparison = null } = view.failure?.diagnosis ?? {};
  if (changes.length === 0 && comparison === null) return null;
  return (
    <Section id="code" title="The bug in the code">
      {changes.map((change, i) => (
        <Change key={i} change={change} />
      ))}
      {comparison?.kind === 'differs' && changes.length > 0 ? (
        <details class="change">
          <summary>What it does differently</summary>
          <Difference comparison={comparison} />
        </details>
      ) : (
        comparison !== null && <Difference comparison={comparison} />
      )}
    </Section>
  );
}

function Change({ change: { name, own, correct } }: { readonly change: VariantChange }): VNode {
  if (typeof own === 'string' && typeof correct === 'string')
    return (
      <p class="change">
        This variant sets <code>{name}</code> to <code class="bad">{own}</code> instead of{' '}
        {correct === 'undefined' ? 'leaving it unset' : <code>{correct}</code>}.
      </p>
    );
  return (
    <div class="change">
      <p>
        This variant replaces <code>{name}</code> <Place of={own} />
      </p>
      <Code of={own} />
      {JSON.stringify(own) === JSON.stringify(correct) ? (
        <p>The correct code is the same function, made with other arguments.</p>
      ) : (
        <details>
          <summary>
            The correct code <Place of={correct} />
          </summary>
          <Code of={correct} />
        </details>
      )}
    </div>
  );
}

function Place({ of }: { readonly of: Listing | string }): VNode | null {
  return typeof of === 'string' ? null : <code class="place">{of.place}</code>;
}

function Code({ of }: { readonly of: Listing | string }): VNode {
  return (
    <pre class="listing scroll" tabindex={0}>
      <code>
        {typeof of === 'string'
          ? of
          : of.lines.map((line, i) => <span key={i} data-line={of.firstLine + i}>{`${line}\n`}</span>)}
      </code>
    </pre>
  );
}

function Difference({ comparison }: { readonly comparison: Comparison }): VNode {
  if (comparison.kind === 'inconclusive') return <p>{inconclusiveText(comparison)}</p>;
  const { own, correct, suspects } = comparison;
  return (
    <>
      {suspects.flatMap(({ name, diff = [] }) =>
        diff.map(({ place, lines }) => (
          <div key={place} class="change">
            <p>
              Changed in <Frame name={name} place={place} />
            </p>
            <Diff lines={lines} from="correct code" to="this code" />
          </div>
        )),
      )}
      <h3>{differenceTitle(comparison)}</h3>
      <p class="quiet">The runs are identical until then. This need not be the action that does the harm.</p>
      <dl class="difference">
        <dt class="bad">this code</dt>
        <Action action={own} />
        <dt>correct code</dt>
        <Action action={correct} />
        {suspects.length > 0 && <dt>look at</dt>}
        {suspects.length > 0 && (
          <dd>
            {suspects.map((suspect) => (
              <div key={suspect.place}>
                <Frame {...suspect} /> <span class="quiet">{suspectText(suspect)}</span>
              </div>
            ))}
          </dd>
        )}
      </dl>
    </>
  );
}

function Action({ action }: { readonly action: DifferingAction | null }): VNode {
  return (
    <dd>
      {actionText(action)} {action?.value && <code>{action.value}</code>}
      {action?.stack.map((frame, i) => (
        <div key={i} class="frame">
          {i === 0 ? 'in' : 'from'} <Frame {...frame} />
        </div>
      ))}
    </dd>
  );
}

function Frame({ name, place }: CodePlace): VNode {
  return (
    <>
      <code>{name}</code> <code class="place">{place}</code>
    </>
  );
}
