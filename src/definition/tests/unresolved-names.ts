/** The note on a host name that a process tried to resolve, but that no node of the test has. */
export function describeUnresolved(name: string): string {
  return `The host name "${name}" could not be resolved. Fake it with node(entry, { aliases: ['${name}'] }), or give the service the name of a node in env.`;
}
