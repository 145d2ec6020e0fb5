/** The note shown when a process tried to resolve a host name that is not in the test. */
export function describeUnresolved(name: string): string {
  return `The host name "${name}" could not be resolved. Fake it with node(entry, { aliases: ['${name}'] }), or give the service the name of a node in env.`;
}
