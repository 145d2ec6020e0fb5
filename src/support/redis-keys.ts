import { getKeyIndexes } from '@ioredis/commands';

/** The positions of the keys among a Redis command's arguments. @param command a known command, in lower case */
export function keyPositionsOf(command: string, args: readonly string[]): readonly number[] {
  // Ignore an impossibly large key count, which would make `getKeyIndexes` build a huge list.
  const bounded = args.map((arg, i) => (i < 2 && Number(arg) > args.length ? '0' : arg));
  return getKeyIndexes(command, bounded).filter((index) => index < args.length);
}
