import { resolve } from 'node:path';
import { CLIENTS, LIVE_ONLY_KINDS } from '../../live/fault-kinds.ts';
import { FAULTS } from '../../nemesis/faults/catalogue.ts';
import { type SystemSource, systemNameOf } from '../../search/catalog.ts';
import { UnknownNameError } from '../../unknown-name-error.ts';
import { systemOf } from './system-of.ts';
import { DEFAULT_FAULTS, hostsOf, type Test, type TestDefinition } from './test-definition.ts';

/** The result of `defineTest`. */
export interface ServiceTest<Role extends string, Calls> extends SystemSource {
  /** The argument of `defineTest`. Spread it into another definition to test a variation. */
  readonly definition: TestDefinition<Role, Calls>;
}

const NUMBERS = { clients: 4, operations: 80, timeoutMillis: 2_000, recoveryMillis: 10_000 };
const OPTIONS = [
  'name',
  'nodes',
  'workload',
  'client',
  'singleRequests',
  'guarantees',
  'faults',
  'targets',
  'description',
  'expect',
  'live',
  ...Object.keys(NUMBERS),
];
const LIVE_MINIMA: Readonly<Record<string, number>> = { durationMillis: 1, faultMillis: 1, paceMillis: 0 };
const HOST_NAME = /^[a-z](?:[a-z0-9-]*[a-z0-9])?$/;

/**
 * Defines a test of unmodified services. Make it the default export of a file, and pass that file to `capcheck run`.
 * Paths in it are relative to that file. See docs/reference/test-file.md.
 *
 * @throws UnknownNameError for an unknown option, fault or role; TypeError for any other invalid option
 */
export function defineTest<Role extends string, Calls>(
  definition: TestDefinition<Role, Calls>,
): ServiceTest<Role, Calls> {
  const untyped = definition as unknown as TestDefinition;
  refusePrograms(untyped);
  checkOptions(untyped);
  checkNodes(untyped);
  checkLiveSettings(untyped);
  return { definition, toSystem: (file) => systemOf(completeTest(untyped, file)) };
}

/** Applies the defaults to the definition that a file exports. */
export function completeTest(definition: TestDefinition, file: string): Test {
  const services = Object.keys(definition.nodes).filter((role) => definition.nodes[role]!.isStore !== true);
  const { name = systemNameOf(file), guarantees = [], faults = DEFAULT_FAULTS, targets = services } = definition;
  return { ...NUMBERS, live: {}, ...definition, name, guarantees, faults, targets, file: resolve(file) };
}

function refusePrograms({ nodes }: TestDefinition): void {
  const [role] = Object.entries<unknown>(Object(nodes)).find(([, entry]) => 'program' in Object(entry)) ?? [];
  if (role !== undefined)
    throw new TypeError(
      `"nodes.${role}" is a program(), which needs the defineTest of 'capcheck/program'. Programs have no TCP network, so they cannot share a test with services.`,
    );
}

function checkOptions(definition: TestDefinition): void {
  for (const [option, value] of Object.entries(definition)) {
    requireKnown('defineTest option', option, OPTIONS);
    if (option in NUMBERS && !(Number.isSafeInteger(value) && Number(value) > 0))
      throw new TypeError(`"${option}" must be a positive integer, not ${String(value)}.`);
  }
  if (typeof definition.workload?.generator !== 'function')
    throw new TypeError('"workload" must be a workload, such as payments().');
  if (typeof definition.client !== 'function')
    throw new TypeError('"client" must be a function that returns one function for each operation.');
  if (![undefined, true, false].includes(definition.singleRequests))
    throw new TypeError(`"singleRequests" must be true or false, not ${JSON.stringify(definition.singleRequests)}.`);
  if (definition.expect !== undefined) requireKnown('expected verdict', definition.expect, ['holds', 'violated']);
  const kinds = [...FAULTS.map(({ kind }) => kind), ...LIVE_ONLY_KINDS];
  for (const kind of definition.faults ?? []) requireKnown('fault', kind, kinds);
}

function checkNodes(definition: TestDefinition): void {
  const { nodes, targets = [] } = definition;
  const roles = Object.keys(Object(nodes));
  if (roles.length === 0) throw new TypeError(`"nodes" must have a role, as in { api: node('./server.js') }.`);
  for (const role of roles) {
    if (!HOST_NAME.test(role))
      throw new TypeError(`invalid role "${role}": a role is a host name; use lowercase letters, digits and hyphens.`);
    if (typeof nodes[role]?.prepare !== 'function')
      throw new TypeError(`"nodes.${role}" must be the result of node(), command(), redis() or postgres().`);
  }
  const hosts = roles.flatMap((role) => hostsOf(definition, role));
  const taken = hosts.find((host, i) => hosts.indexOf(host) < i || /^(c\d+|clients|nemesis|localhost)$/.test(host));
  if (taken !== undefined) throw new TypeError(`the host name "${taken}" is already in use; rename its role.`);
  for (const role of targets) requireKnown('role', role, roles);
}

function checkLiveSettings({ nodes, live: { links, ...numbers } = {} }: TestDefinition): void {
  for (const [option, value] of Object.entries(numbers)) {
    requireKnown('live option', option, [...Object.keys(LIVE_MINIMA), 'links']);
    if (!Number.isSafeInteger(value) || value < LIVE_MINIMA[option]!)
      throw new TypeError(`"live.${option}" must be an integer of at least ${LIVE_MINIMA[option]}, not ${value}.`);
  }
  if (links?.length === 0) throw new TypeError(`"live.links" must have a link, as in [['clients', 'api']].`);
  for (const [from, to] of links ?? []) {
    requireKnown('role', from, [CLIENTS, ...Object.keys(nodes)]);
    requireKnown('role', to, Object.keys(nodes));
  }
}

function requireKnown(what: string, name: string, known: readonly string[]): void {
  if (!known.includes(name)) throw new UnknownNameError(what, name, known);
}
