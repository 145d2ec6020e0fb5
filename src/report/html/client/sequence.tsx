import { render, type VNode } from 'preact';
import { clipped, countText, millisText, printable, stampText } from '../../../history/text/plain-text.ts';
import { type Notation, valueText } from '../../../history/text/values.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import { momentText } from '../case/case-view.ts';
import { Diagram } from '../sequence/diagram.tsx';
import { type DiagramRow, diagramRows } from '../sequence/rows.ts';
import { nodesIn, type StepSequence, type RunStep } from '../sequence/step.ts';
import { outageAt, statesAt } from '../states/states.ts';
import { elementById } from './dom.ts';

const MAX_STEPS = 60;
const MAX_LENGTH = 12_000;
const MOVES: Readonly<Record<string, number>> = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 };

/** Lets the reader select the rows of the diagram, and widen it to all messages. */
export function startSequence(sequence: StepSequence): void {
  const [host, details] = [elementById('sequence'), elementById('step-details')];
  let rows = diagramRows(sequence);
  let selected = -1;
  const select = (index: number): void => {
    const elements = host.querySelectorAll('.row');
    elements[selected]?.classList.remove('selected');
    selected = index;
    elements[selected]?.classList.add('selected');
    details.hidden = rows[selected] === undefined;
    render(rows[selected] && <Details sequence={sequence} row={rows[selected]!} onClose={() => select(-1)} />, details);
    const label = elements[selected]?.lastElementChild;
    label?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
    // The details cover the bottom of the window, where scrolling the widened diagram alone may have left the row.
    const covered =
      (elements[selected]?.getBoundingClientRect().bottom ?? -Infinity) - details.getBoundingClientRect().top;
    if (covered > 0) scrollBy(0, covered);
  };
  host.addEventListener('click', ({ target }) => {
    const row = (target as Element).closest('.row');
    if (row !== null) select([...host.querySelectorAll('.row')].indexOf(row));
  });
  addEventListener('keydown', (event) => {
    const isOwn = elementById('story').contains(event.target as Node);
    // Without a focus, the keys belong to the diagram until the reader scrolls past its top.
    const isFree = event.target === document.body && host.getBoundingClientRect().top >= 0;
    if ((!isOwn && !isFree) || event.altKey || event.ctrlKey || event.metaKey) return;
    const move = MOVES[event.key];
    if (event.key === 'Escape') select(-1);
    if (move === undefined) return;
    event.preventDefault();
    host.focus({ preventScroll: true });
    select(Math.max(0, Math.min(rows.length - 1, selected + move)));
  });

  const summary = elementById('sequence-tools').firstElementChild as HTMLElement;
  const tools = elementById('sequence-tools').appendChild(document.createElement('span'));
  const draw = (): void => {
    render(null, host);
    host.replaceChildren();
    render(<Diagram sequence={sequence} rows={rows} room={host.clientWidth} />, host);
    host.classList.toggle('overflowing', host.scrollWidth > host.clientWidth);
  };
  if (host.scrollWidth > host.clientWidth) draw();

  const widen = (isWide: boolean): void => {
    const anchor = (rows[selected] ?? rows.find(({ steps }) => steps[0].link?.href.startsWith('#near')) ?? rows[0])
      ?.steps[0];
    const wasSelected = selected >= 0;
    select(-1);
    rows = diagramRows(sequence, isWide);
    host.classList.toggle('wide', isWide);
    summary.hidden = isWide;
    draw();
    const index = rows.findIndex(({ steps }) => steps.includes(anchor!));
    if (wasSelected) select(index);
    else if (isWide && index >= 0) {
      const { top } = host.querySelectorAll('.row')[index]!.getBoundingClientRect();
      host.scrollTop += top - host.firstElementChild!.getBoundingClientRect().bottom;
    }
  };
  const kept = sequence.steps.filter(({ type }) => type === 'message').length;
  render(
    <>
      select a row, or use the arrow keys{' '}
      {kept > 0 && (
        <label>
          <input type="checkbox" onChange={({ currentTarget }) => widen(currentTarget.checked)} />{' '}
          {kept < sequence.messages ? `the last ${countText(kept)} messages` : 'all messages'}
        </label>
      )}
    </>,
    tools,
  );
}

interface DetailsProps {
  readonly sequence: StepSequence;
  readonly row: DiagramRow;
  onClose(this: void): void;
}

function Details({ sequence, row: { steps }, onClose }: DetailsProps): VNode {
  const { nanos } = steps.at(-1)!;
  const copied = sequence.watched?.findLast((micros) => micros * NANOS_PER_MICRO <= nanos);
  const own = steps.flatMap(nodesIn);
  const states = [...statesAt(sequence, nanos)].sort(([a], [b]) => Number(own.includes(b)) - Number(own.includes(a)));
  return (
    <>
      <button type="button" aria-label="Close" onClick={onClose}>
        ×
      </button>
      <div tabindex={0} role="group" aria-label="Content">
        {steps.slice(0, MAX_STEPS).map((step, i) => (
          <StepDetails key={i} sequence={sequence} step={step} />
        ))}
        {steps.length > MAX_STEPS && <p>Widen the diagram to see the others.</p>}
      </div>
      {copied !== undefined && states.length > 0 && (
        <div tabindex={0} role="group" aria-label="State of the servers">
          <p class="quiet">State at {millisText(copied * NANOS_PER_MICRO)} ms</p>
          {states.map(([server, fields]) => (
            <p key={server}>
              <b>{server}</b> <i>{outageAt(sequence, server, nanos)}</i>{' '}
              <code>{textOf(valueText(fields, notationOf(sequence)))}</code>
            </p>
          ))}
        </div>
      )}
    </>
  );
}

function StepDetails({ sequence, step }: { readonly sequence: StepSequence; readonly step: RunStep }): VNode {
  const { nanos, sentNanos, text, json, wholeText, source, fate, headers = {}, notes = [] } = step;
  const headerLines = Object.entries(headers).map(([name, value]) => `${name}: ${value}`);
  const content = json === undefined ? '' : valueText(JSON.parse(json), notationOf(sequence));
  const when = sequence.isTimed ? `${millisText(nanos)} ms` : momentText(sequence, nanos);
  const sent =
    sentNanos === undefined ? '' : `sent at ${millisText(sentNanos)} ms, ${fate === 'lost' ? 'lost' : 'received'} at `;
  return (
    <p>
      <b>{printable(nodesIn(step).join(' → '))}</b> <span class="quiet">{sent + when}</span>{' '}
      {source !== undefined && <code class="place">{printable(source)}</code>}
      <br />
      <code>{textOf([wholeText ?? `${text} ${content}`, ...headerLines].join(' · '))}</code> {textOf(notes.join(' '))}
    </p>
  );
}

function notationOf({ units }: StepSequence): Notation {
  return { units, timestampText: stampText };
}

function textOf(text: string): string {
  return printable(clipped(text, MAX_LENGTH));
}
