import type { Recording } from './recording.ts';

/** A user writes messages that a server acknowledges. Process `i` is user `c<i + 1>`. */
export function sent(recording: Recording, process: number, to: string, ...tags: readonly string[]): Recording {
  const value = { from: `c${process + 1}`, to, tags };
  return recording.perform(process, 'send', value, { ...value, ids: tags.map((tag) => `id-${tag}`) });
}

/** A device shows its user a message. */
export function displayed(recording: Recording, user: string, from: string, tag: string): Recording {
  return recording.observe(user, 'displayed', { user, from, conversation: 'chat', tag, id: `id-${tag}` });
}

export function ticked(
  recording: Recording,
  user: string,
  tag: string,
  tick: 'sent' | 'delivered' | 'read',
): Recording {
  return recording.observe(user, 'tick', { user, tag, id: `id-${tag}`, tick });
}

/** A user finds new messages in a chat. */
export function opened(recording: Recording, process: number, other: string, ...tags: readonly string[]): Recording {
  const value = { user: `c${process + 1}`, with: other };
  return recording.perform(process, 'open', value, { ...value, tags });
}

/** A user's last look, to whom everything is owed that was acknowledged 10 ms before. */
export function looked(recording: Recording, process: number, shown = 0): Recording {
  const value = { user: `c${process + 1}`, owedMicros: 10_000 };
  return recording.perform(process, 'look', value, { ...value, shown });
}
