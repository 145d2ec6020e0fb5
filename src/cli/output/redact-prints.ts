// Redacts what the user's own code prints in this process and in its worker threads, whose output passes through here.
import { stripVTControlCharacters } from 'node:util';
import type { Catalogue } from '../../definition/catalogue.ts';
import { knownSecrets } from '../../definition/secrets/known-secrets.ts';
import { Redactor } from '../../definition/secrets/redactor.ts';
import type { Secrets } from '../../definition/secrets/secrets.ts';

type Callback = (error?: Error | null) => void;

/** Undefined until the first print or test file, since most commands have neither. */
let redactor: Redactor | false | undefined;
/** The prints of a file that is still loading. Only then are the secrets that it lists known. */
let held: { readonly write: (text: string) => void; text: string }[] | undefined;

/** Call it after `processTerminal`, whose own text is already redacted, and so bypasses this. */
export function redactPrints(): void {
  for (const stream of [process.stdout, process.stderr]) {
    const write = stream.write.bind(stream);
    stream.write = (
      chunk: string | Uint8Array,
      ...rest: readonly (BufferEncoding | Callback | undefined)[]
    ): boolean => {
      const done = rest.find((one) => typeof one === 'function');
      const text = Buffer.from(chunk).toString();
      if (held === undefined) return write(redactPrint(text), done);
      // A secret may be written in pieces.
      const last = held.at(-1);
      if (last?.write === write && !last.text.endsWith('\n')) last.text += text;
      else held.push({ write, text });
      if (done !== undefined) process.nextTick(done);
      return true;
    };
  }
  process.on('exit', release);
}

/** Loads the user's files, and then prints what they have printed. */
export async function holdingPrints(load: () => Promise<Catalogue>): Promise<Catalogue> {
  held ??= [];
  try {
    const catalogue = await load();
    const all = catalogue.defaults.flatMap(({ secrets = {} }) => (secrets === false ? [] : [secrets]));
    redactor = all.length > 0 && new Redactor(all.reduce(merge));
    return catalogue;
  } finally {
    release();
  }
}

function merge(a: Secrets, b: Secrets): Secrets {
  return { ...a, names: [...(a.names ?? []), ...(b.names ?? [])], values: [...(a.values ?? []), ...(b.values ?? [])] };
}

function release(): void {
  const prints = held ?? [];
  held = undefined;
  for (const { write, text } of prints) write(redactPrint(text));
}

/** Hides the secrets in a text of the user's code. A text with a secret loses its colours, which could split it. */
export function redactPrint(text: string): string {
  redactor ??= new Redactor(knownSecrets());
  if (redactor === false) return text;
  // The redactor writes JSON anew, without the end of its line.
  const line = stripVTControlCharacters(text.trimEnd());
  const hidden = redactor.learn(line).redact(line);
  return hidden === line ? text : hidden + text.slice(text.trimEnd().length);
}
