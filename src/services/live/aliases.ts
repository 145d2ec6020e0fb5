import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSecureContext, type SecureContext } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { entryFile } from '../../support/package-files.ts';
import type { Argv } from '../definition/nodes/live-role.ts';
import { aliasesOf, type Test } from '../definition/tests/test.ts';
import { runProgram } from '../support/processes.ts';
import { SERVICE_PROGRAMS } from '../support/programs.ts';
import { makeTemporaryFolder } from '../support/temporary-folder.ts';

/** The variables that point to trusted certificates: for Node, OpenSSL and Go, Python's `requests`, and curl. */
const TRUST = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE', 'REQUESTS_CA_BUNDLE', 'CURL_CA_BUNDLE'];

/** Creates a certificate for the test's aliases. Returns the driver's variables, or `{}` if there are no aliases. */
export async function certifyAliases(test: Test): Promise<Readonly<Record<string, string>>> {
  const names = [...aliasesOf(test).keys()].map((alias) => `DNS:${alias}`);
  if (names.length === 0) return {};
  const certificate = join(makeTemporaryFolder('capcheck-tls-'), 'aliases.pem');
  await runProgram([
    ...['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-days', '7'],
    // LibreSSL on macOS would otherwise write explicit curve parameters, which clients reject.
    ...['-pkeyopt', 'ec_param_enc:named_curve'],
    // The certificate also covers 127.0.0.1, because proxied URLs use that address.
    ...['-subj', '/CN=capcheck', '-addext', `subjectAltName=${names.join()},IP:127.0.0.1`],
    ...['-out', certificate, '-keyout', `${certificate}.key`],
  ]);
  return Object.fromEntries(TRUST.map((name) => [name, certificate]));
}

/** Returns the variables that make a process trust the alias certificate. Call it in the driver. */
export function trustFor(test: Test): NodeJS.ProcessEnv {
  return aliasesOf(test).size === 0 ? {} : Object.fromEntries(TRUST.map((name) => [name, process.env[name]]));
}

/** Returns the context that a proxy uses to terminate TLS for a fake. Call it in the driver. */
export function secureContextFor(test: Test): SecureContext | undefined {
  const path = trustFor(test)[TRUST[0]!];
  return path === undefined
    ? undefined
    : createSecureContext({ cert: readFileSync(path), key: readFileSync(`${path}.key`) });
}

/**
 * Returns the command that terminates TLS for a fake and forwards to port 80 in its namespace. Must be called in the
 * driver process.
 */
export function tlsFront(): Argv {
  return [process.execPath, fileURLToPath(entryFile(SERVICE_PROGRAMS.tlsFront)), process.env[TRUST[0]!]!];
}
