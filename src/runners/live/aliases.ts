import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSecureContext, type SecureContext } from 'node:tls';
import { fileURLToPath } from 'node:url';
import type { Argv } from '../../definition/nodes/live-role.ts';
import { aliasesOf, type Test } from '../../definition/tests/test.ts';
import { entryFile, PROGRAMS } from '../../support/package-files.ts';
import { execute } from '../../support/processes.ts';
import { makeTemporaryFolder } from '../../support/temporary-folder.ts';

/** The variables that name trusted certificates, for Node, for OpenSSL and Go, for Python's `requests`, and for curl. */
const TRUST = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE', 'REQUESTS_CA_BUNDLE', 'CURL_CA_BUNDLE'];

/** Creates a certificate for the aliases of a test. Returns the environment of the driver; empty without aliases. */
export async function certifyAliases(test: Test): Promise<Readonly<Record<string, string>>> {
  const names = [...aliasesOf(test).keys()].map((alias) => `DNS:${alias}`);
  if (names.length === 0) return {};
  const certificate = join(makeTemporaryFolder('capcheck-tls-'), 'aliases.pem');
  await execute([
    ...['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-days', '7'],
    // The LibreSSL of macOS would spell out the curve, which clients refuse.
    ...['-pkeyopt', 'ec_param_enc:named_curve'],
    // Proxies put their own address into URLs.
    ...['-subj', '/CN=capcheck', '-addext', `subjectAltName=${names.join()},IP:127.0.0.1`],
    ...['-out', certificate, '-keyout', `${certificate}.key`],
  ]);
  return Object.fromEntries(TRUST.map((name) => [name, certificate]));
}

/** In the driver: the environment with which a process trusts that certificate. */
export function trustFor(test: Test): NodeJS.ProcessEnv {
  return aliasesOf(test).size === 0 ? {} : Object.fromEntries(TRUST.map((name) => [name, process.env[name]]));
}

/** In the driver: the context with which a proxy ends TLS for a fake. */
export function secureContextFor(test: Test): SecureContext | undefined {
  const path = trustFor(test)[TRUST[0]!];
  return path === undefined
    ? undefined
    : createSecureContext({ cert: readFileSync(path), key: readFileSync(`${path}.key`) });
}

/** In the driver: the process that passes the `https` requests for a fake to its port 80, in its namespace. */
export function tlsFront(): Argv {
  return [process.execPath, fileURLToPath(entryFile(PROGRAMS.tlsFront)), process.env[TRUST[0]!]!];
}
