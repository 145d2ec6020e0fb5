import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { countOf } from '../../src/history/text/plain-text.ts';
import { MICROS_PER_MILLI, MICROS_PER_SECOND } from '../../src/support/units.ts';
import { type AddedPartition, faultsSourceOf, isEdited, type RunRequest } from '../link.ts';
import type { FaultRow, RunFacts } from '../messages.ts';
import { NumberField, numberIn } from './fields.tsx';

interface Props {
  readonly facts: RunFacts;
  readonly request: RunRequest;
  /** Whether `facts` are those of another plan. The editor then keeps its place, so that the page doesn't jump. */
  readonly isStale: boolean;
  readonly onChange: (request: RunRequest) => void;
}

/** With more faults, they are grouped by kind. An ambush has hundreds. */
const MAX_UNGROUPED = 12;

/** The faults of the plan on a time axis. Each can be switched off, and partitions can be added. */
export function FaultEditor({ facts, request: current, isStale, onChange }: Props): VNode {
  const shown = isStale ? facts.request : current;
  const request = { ...shown, faultsOf: faultsSourceOf(shown) };
  const { drawn, healMicros } = facts;
  const { removed, added } = request;
  const count = drawn.length + added.length - removed.length;
  const toggle = (faults: readonly FaultRow[]): void => {
    const ids = new Set(faults.map(({ id }) => id));
    const off = new Set(removed);
    onChange({ ...request, removed: [...(ids.isSubsetOf(off) ? off.difference(ids) : off.union(ids))] });
  };
  const rows = { removed, healMicros, onToggle: toggle };
  return (
    <section class="faults" aria-labelledby="fault-schedule" inert={isStale}>
      <div class="heading">
        <h2 id="fault-schedule">Fault schedule</h2>
        {(removed.length < drawn.length || added.length > 0) && (
          <button
            type="button"
            class="link"
            onClick={() => onChange({ ...request, removed: drawn.map(({ id }) => id), added: [] })}
          >
            Clear all
          </button>
        )}
        {isEdited(request) && (
          <button type="button" class="link" onClick={() => onChange({ ...request, removed: [], added: [] })}>
            Reset
          </button>
        )}
      </div>
      <p class="help">
        {count === 0
          ? 'This plan has no faults.'
          : `${countOf(count, 'fault')}. Clear one to run without it. The heal is at ${secondsOf(healMicros)} s.`}
        {isEdited(request) && ' Edits last until you change the system, the faults, the seed or the operations.'}
      </p>
      <ul>
        {added.map((partition, i) => (
          <li key={`added ${i}`}>
            <FaultLine fault={rowOf(partition)} healMicros={healMicros}>
              <button
                type="button"
                class="link"
                aria-label={`Remove added partition ${i + 1}`}
                onClick={() => onChange({ ...request, added: added.toSpliced(i, 1) })}
              >
                ✕
              </button>
            </FaultLine>
          </li>
        ))}
        {drawn.length <= MAX_UNGROUPED ? (
          <DrawnRows faults={drawn} {...rows} />
        ) : (
          [...Map.groupBy(drawn, ({ kind }) => kind)].map(([kind, faults]) => (
            <KindGroup key={kind} faults={faults} {...rows} />
          ))
        )}
      </ul>
      <PartitionForm facts={facts} onAdd={(partition) => onChange({ ...request, added: [...added, partition] })} />
    </section>
  );
}

interface RowsProps {
  readonly faults: readonly FaultRow[];
  readonly removed: readonly number[];
  readonly healMicros: number;
  /** Removes these faults or, if all of them are removed, restores them. */
  readonly onToggle: (faults: readonly FaultRow[]) => void;
}

function DrawnRows({ faults, removed, healMicros, onToggle }: RowsProps): VNode[] {
  return faults.map((fault) => (
    <li key={fault.id} class={removed.includes(fault.id) ? 'removed' : undefined}>
      <label>
        <FaultLine fault={fault} healMicros={healMicros}>
          <input type="checkbox" checked={!removed.includes(fault.id)} onChange={() => onToggle([fault])} />
        </FaultLine>
      </label>
    </li>
  ));
}

/** All faults of one kind in one row, which opens to show each. */
function KindGroup(props: RowsProps): VNode {
  const { faults, removed, healMicros, onToggle } = props;
  const { kind } = faults[0]!;
  const kept = faults.filter(({ id }) => !removed.includes(id));
  const [isOpen, setOpen] = useState(false);
  return (
    <li class="kind">
      <span class="fault">
        <input
          type="checkbox"
          aria-label={`All faults of the kind ${kind}`}
          checked={kept.length > 0}
          indeterminate={kept.length > 0 && kept.length < faults.length}
          onChange={() => onToggle(faults)}
        />
        <button type="button" class="link" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {kind}
        </button>
        <span class="help time">
          {kept.length < faults.length && `${kept.length} of `}
          {faults.length}
        </span>
        <Track faults={kept} healMicros={healMicros} />
      </span>
      {isOpen && (
        <ul>
          <DrawnRows {...props} />
        </ul>
      )}
    </li>
  );
}

function rowOf({ side, fromMillis, toMillis }: AddedPartition): Omit<FaultRow, 'id'> {
  return {
    kind: 'partition',
    group: 'network',
    where: `${[side].flat().join(', ')} cut off`,
    atMicros: fromMillis * MICROS_PER_MILLI,
    durationMicros: (toMillis - fromMillis) * MICROS_PER_MILLI,
  };
}

interface LineProps {
  readonly fault: Omit<FaultRow, 'id'>;
  readonly healMicros: number;
  /** The control that removes the fault. */
  readonly children: VNode;
}

function FaultLine({ fault, healMicros, children }: LineProps): VNode {
  const { kind, where, atMicros, durationMicros } = fault;
  return (
    <span class="fault">
      {children}
      <span>
        {kind} <span class="help">{where}</span>
      </span>
      <span class="help time">
        {secondsOf(atMicros).toFixed(1)}–
        {secondsOf(Math.min(atMicros + durationMicros, Math.max(healMicros, atMicros))).toFixed(1)} s
      </span>
      <Track faults={[fault]} healMicros={healMicros} />
    </span>
  );
}

interface TrackProps {
  readonly faults: readonly Omit<FaultRow, 'id'>[];
  readonly healMicros: number;
}

function Track({ faults, healMicros }: TrackProps): VNode {
  const percent = (micros: number): string => `${(100 * micros) / healMicros}%`;
  return (
    <span class="track">
      {faults.map(({ group, atMicros, durationMicros }, i) => (
        <span key={i} class={group} style={{ left: percent(atMicros), width: percent(durationMicros) }} />
      ))}
    </span>
  );
}

interface FormProps {
  readonly facts: RunFacts;
  readonly onAdd: (partition: AddedPartition) => void;
}

function PartitionForm({ facts: { servers, startupMicros, healMicros }, onAdd }: FormProps): VNode {
  const heal = secondsOf(healMicros);
  const range = { min: secondsOf(startupMicros), max: heal, step: 0.001 };
  const hasRegions = new Set(servers.map(({ region }) => region)).size > 1;
  const submit = (form: HTMLFormElement): void => {
    const side = new FormData(form).getAll('side') as string[];
    const millisIn = (name: string): number => Math.round(1000 * numberIn(form, name));
    const [fromMillis, toMillis] = [millisIn('from'), millisIn('to')];
    const isSplit = side.length > 0 && side.length < servers.length;
    if (!isSplit) reject(form, 'side', 'Select some of the servers, but not all.');
    else if (toMillis <= fromMillis) reject(form, 'to', 'The partition must end after it begins.');
    else onAdd({ side, fromMillis, toMillis });
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        submit(event.currentTarget);
      }}
    >
      <fieldset>
        <legend>Cut off these servers, with their clients</legend>
        {servers.map(({ name, region }, i) => (
          <label key={name} class="chip">
            <input type="checkbox" name="side" value={name} defaultChecked={i === 0} /> {name}
            {hasRegions && <span class="help">{region}</span>}
          </label>
        ))}
      </fieldset>
      <div class="row">
        <NumberField label="From (s)" name="from" initial={Math.floor(heal / 4)} {...range} />
        <NumberField label="To (s)" name="to" initial={Math.ceil(heal * 0.75)} {...range} />
        <button>Add partition</button>
      </div>
    </form>
  );
}

/** Shows a message at a field, until the user changes any field of the form. */
function reject(form: HTMLFormElement, name: string, message: string): void {
  const field = form.querySelector<HTMLInputElement>(`[name=${name}]`)!;
  field.setCustomValidity(message);
  field.reportValidity();
  form.addEventListener('input', () => field.setCustomValidity(''), { once: true });
}

function secondsOf(micros: number): number {
  return micros / MICROS_PER_SECOND;
}
