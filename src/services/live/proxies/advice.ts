export const PORT_ADVICE =
  'With proxies, all hosts share this machine\'s ports. Specify the port in the arguments or in "env", as in --port 8000 or PORT, so that capcheck can give each host a free port. If it is there under another name, wrap it in host.port(), as in env: ({ host }) => ({ ADMIN_PORT: String(host.port(9000)) }). See docs/reference/proxies.md.';

export const ADDRESS_ADVICE =
  'With proxies, only Node programs can resolve host names. For other programs, pass each address in "env" or as an argument: either a URL, or a host and port such as DB_HOST and DB_PORT. See docs/reference/proxies.md.';

export const SERVER_ADVICE =
  "To use an existing database server, add a node such as db: postgres({ url }), mariadb({ url }) or redis({ url }), and give the service the node's name as its host. See docs/how-to/running-database.md.";

export function describeForeign(host: string, address: string): string {
  return `${host} was blocked from connecting to ${address}, which is not part of the test. ${SERVER_ADVICE}`;
}

export const UNCONFINED_NETWORK =
  "the run was not started, because without network namespaces nothing keeps a command from reaching the real network, or your own databases. If the test's commands and their configuration files name only the addresses that it gives them, add unconfined: 'network' to the test. See docs/reference/proxies.md.";

export function describeExposure(way: string): string {
  return `the run was not started, because ${way}, and without network namespaces nothing keeps a command from reaching that store and migrating it. Stop the server, or override the variable in "env". If the test's commands use only the addresses that it gives them, add unconfined: true to the test. See docs/reference/proxies.md.`;
}

const PORT_IN_USE = /already in use|connection in use|EADDRINUSE/i;
const UNRESOLVED =
  /could not translate host|(failed to|could not) resolve|name or service not known|failure in name resolution|nodename nor servname|no address associated|no such host|unknown ?(mysql )?(server )?host|getaddrinfo(?! ENOTFOUND)|lookup \S+ on /i;

/** Returns advice if a line of output suggests that an address was not translated. */
export function adviceFor(line: string): string | undefined {
  if (PORT_IN_USE.test(line)) return PORT_ADVICE;
  return UNRESOLVED.test(line) ? ADDRESS_ADVICE : undefined;
}
