import type { Send } from './session.ts';

type Words = readonly string[];
export type StreamEntry = readonly [id: string, fields: Words];

const MAX_PENDING = 1_000_000;

/** The commands that create a stream with its groups and their pending entries. Idle times and delivery counts begin again. */
export async function streamCommands(
  send: Send,
  key: string,
  entries: readonly StreamEntry[],
): Promise<readonly Words[]> {
  const commands = entries.map(([id, fields]) => ['XADD', key, id, ...fields]);
  if (entries.length === 0) commands.push(['XADD', key, 'MAXLEN', '0', '0-1', '', '']);
  const previous = new Map(entries.map(([id], i) => [id, entries[i - 1]?.[0] ?? '0']));
  for (const info of await send<Words[]>('XINFO', 'GROUPS', key)) {
    const group = info[1]!;
    commands.push(['XGROUP', 'CREATE', key, group, '0']);
    for (const [id, consumer] of await send<[string, string][]>('XPENDING', key, group, '-', '+', MAX_PENDING))
      if (previous.has(id))
        commands.push(
          ['XGROUP', 'SETID', key, group, previous.get(id)!],
          ['XREADGROUP', 'GROUP', group, consumer, 'COUNT', '1', 'STREAMS', key, '>'],
        );
    commands.push(['XGROUP', 'SETID', key, group, info[info.indexOf('last-delivered-id') + 1]!]);
  }
  return commands;
}
