import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ProcessCommand } from '../../definition/nodes/live-role.ts';
import { aliasesOf, type Test } from '../../definition/tests/test.ts';
import { ModuleError } from '../../support/module-error.ts';
import { entryFile, PROGRAMS } from '../../support/package-files.ts';
import { execute } from '../../support/processes.ts';
import { makeTemporaryFolder } from '../../support/temporary-folder.ts';
import { usesProxies } from './doctor.ts';

/** The variables that name trusted certificates, for Node, for OpenSSL and Go, for Python's `requests`, and for curl. */
const TRUST = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE', 'REQUESTS_CA_BUNDLE', 'CURL_CA_BUNDLE'];

/** @throws ModuleError if the test has aliases, but this run cannot provide them */
export function checkAliases(test: Test): void {
  if (aliasesOf(test).size > 0 && usesProxies(test))
    throw new ModuleError(
      `${test.name} has aliases, which need network namespaces and do not work with proxies. See "capcheck live --doctor", or use "capcheck run".`,
    );
}

/** Creates a certificate for the aliases of a test. Returns the environment of the driver; empty without aliases. */
export async function certifyAliases(test: Test): Promise<Readonly<Record<string, string>>> {
  const names = [...aliasesOf(test).keys()].map((alias) => `DNS:${alias}`);
  if (names.length === 0) return {};
  const certificate = join(makeTemporaryFolder('capcheck-tls-'), 'aliases.pem');
  await execute([
    ...['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-days', '7'],
    ...['-subj', '/CN=capcheck', '-addext', `subjectAltName=${names.join()}`],
    ...['-out', certificate, '-keyout', `${certificate}.key`],
  ]);
  return Object.fromEntries(TRUST.map((name) => [name, certificate]));
}

/** In the driver: the environment with which a process trusts that certificate. */
export function trustFor(test: Test): NodeJS.ProcessEnv {
  return aliasesOf(test).size === 0 ? {} : Object.fromEntries(TRUST.map((name) => [name, process.env[name]]));
}

/** In the driver: the process that passes the `https` requests for a fake to its port 80. */
export function tlsFront(): ProcessCommand {
  const argv = [process.execPath, fileURLToPath(entryFile(PROGRAMS.tlsFront)), process.env[TRUST[0]!]!];
  return { argv, env: {}, cwd: 'data' };
}
