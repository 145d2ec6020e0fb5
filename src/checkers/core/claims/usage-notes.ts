// Notes that some hosts use a feature. The hosts differ from run to run, but a search prints such a note only once.

const NOTE = /^((?:[\w.-]+|the client)(?:, (?:[\w.-]+|the client))*) uses? (.*)$/s;

export function usageNote(hosts: readonly string[], feature: string): string {
  return `${hosts.join(', ')} ${hosts.length === 1 ? 'uses' : 'use'} ${feature}`;
}

/** Undefined for a note of another form. */
export function parseUsageNote(note: string): { hosts: readonly string[]; feature: string } | undefined {
  const [, hosts, feature] = NOTE.exec(note) ?? [];
  return hosts === undefined ? undefined : { hosts: hosts.split(', '), feature: feature! };
}

/** Adds the hosts of `other` to a usage note about the same feature. Other notes are returned as they are. */
export function withHostsOf(note: string, other: string): string {
  const [own, added] = [parseUsageNote(note), parseUsageNote(other)];
  if (own === undefined || added === undefined || added.hosts.every((host) => own.hosts.includes(host))) return note;
  return usageNote([...new Set([...own.hosts, ...added.hosts])].sort(), own.feature);
}
