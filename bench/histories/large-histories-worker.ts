// Writes a linearizable history of compare-and-set registers to standard output, for the pipe rows of large-histories.ts.
// Arguments: the numbers of operations and keys, and the share of operations that time out.
import { once } from 'node:events';
import seedrandom from 'seedrandom';

const CLIENTS = 20;
const CHUNK_LENGTH = 65_536;

interface Call {
  readonly f: 'read' | 'write' | 'cas';
  readonly key: number;
  value: unknown;
  /** Set when the call has taken effect, or will not. */
  type?: 'ok' | 'fail' | 'info';
}

const [operations = 0, keys = 1, timeouts = 0] = process.argv.slice(2).map(Number);
const random = seedrandom('large-histories');
const below = (limit: number): number => Math.floor(random.quick() * limit);
const states = new Map<number, unknown>();

function drawCall(id: number): Call {
  const [key, f] = [below(keys), (['read', 'write', 'cas'] as const)[below(3)]!];
  return { f, key, value: f === 'read' ? null : f === 'write' ? id : [states.get(key) ?? 0, id] };
}

function apply(call: Call): 'ok' | 'fail' {
  const { f, key, value } = call;
  if (f === 'read') call.value = states.get(key) ?? null;
  else if (f === 'write') states.set(key, value);
  else if (states.get(key) === (value as unknown[])[0]) states.set(key, (value as unknown[])[1]);
  else return 'fail';
  return 'ok';
}

const clients = Array.from({ length: CLIENTS }, (_, id): { id: number; call?: Call | undefined } => ({ id }));
let text = '';
let time = 0;

function record(id: number, type: string, { f, key, value }: Call): void {
  text += `{"time":${++time},"process":${id},"type":"${type}","f":"${f}","value":${JSON.stringify([key, value])}}\n`;
}

// A random client takes its next step: it invokes a call, the call takes effect, or it completes.
for (let started = 0; started < operations;) {
  const client = clients[below(CLIENTS)]!;
  const { call } = client;
  if (call === undefined) record(client.id, 'invoke', (client.call = drawCall(++started)));
  else if (call.type !== undefined) {
    record(client.id, call.type, call);
    if (call.type === 'info') client.id += CLIENTS;
    client.call = undefined;
  } else if (random.quick() >= timeouts) call.type = apply(call);
  else {
    if (random.quick() < 0.5) apply(call);
    call.type = 'info';
  }
  if (text.length < CHUNK_LENGTH) continue;
  if (!process.stdout.write(text)) await once(process.stdout, 'drain');
  text = '';
}
process.stdout.write(text);
