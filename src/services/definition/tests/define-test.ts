import { REPLICAS_AGREE } from '../../../checkers/convergence/replicas-agree.ts';
import type { Guarantee } from '../../../checkers/core/guarantee.ts';
import { RECOVERY } from '../../../checkers/recovery/recovery.ts';
import { checkSecrets } from '../../../definition/secrets/secrets.ts';
import { BROKEN_INVARIANT } from '../../../history/observations.ts';
import { resolveFaults } from '../../../nemesis/fault-names.ts';
import { needsDefinition, NOT_DEFINED } from '../../../nemesis/faults/catalogue.ts';
import { CLIENTS } from '../../../nemesis/partition-shapes.ts';
import { PRESETS, STARTUP } from '../../../nemesis/preset.ts';
import { FILE_SYSTEMS } from '../../../simulation/disk-files.ts';
import { UnknownNameError } from '../../../support/unknown-name-error.ts';
import type { UntypedCalls } from '../../../workloads/workload.ts';
import type { AtomicWorkload } from '../../atomicity/workload.ts';
import { invariant } from '../invariants/invariant.ts';
import { linearizableModel } from '../model/linearizable-model.ts';
import { logPatternsOf } from '../servers/log-watcher.ts';
import { NO_UNEXPECTED_EXIT } from '../servers/no-unexpected-exit.ts';
import type { ClientCalls } from './call-types.ts';
import { capRolesOf } from './cap-options.ts';
import { definedKindsOf, faultNamesOf, ownFaultsOf } from './defined-faults.ts';
import { finalQueriesOf } from './final-queries.ts';
import {
  allHosts,
  hasPrograms,
  isAtomic,
  isDependency,
  librariesOf,
  type TestContent,
  whyUntouchable,
} from './test.ts';
import type { ClientFunctions, GuaranteeFactories, TestDefinition } from './test-definition.ts';
import { completeFaults, hasUpgrade, SIMULATED_DEFAULTS } from './test-faults.ts';

/** The result of `defineTest`. */
export interface DefinedTest<
  Role extends string = string,
  Calls = UntypedCalls,
  Setup = unknown,
  Client = ClientFunctions<Calls>,
  Library = unknown,
> {
  readonly format: 'capcheck-test/1';
  /** The argument of `defineTest`, with `guarantees` as a list. Spread it into another definition to test a variation. */
  readonly definition: Omit<TestDefinition<Role, Calls, Setup, Client, Library>, 'guarantees'> & {
    readonly guarantees?: readonly Guarantee[];
  };
}

const MINIMA = {
  clients: 1,
  operations: 1,
  timeLimitMillis: 1,
  faultMillis: 1,
  failoverMillis: 1,
  timeoutMillis: 1,
  startTimeoutMillis: 1,
  recoveryMillis: 0,
};
const LIVE_MINIMA = { timeLimitMillis: 1, faultMillis: 1, paceMillis: 0 };
const LIMIT_MINIMA = { powerLossHosts: 1, damagedHosts: 1 };
const SERVICE_OPTIONS: readonly string[] = [
  'setup',
  'client',
  'replicas',
  'secrets',
  'unconfined',
  'singleRequests',
  'cap',
  'capRoles',
  'failoverMillis',
  'limitations',
  'maxPercentInFaults',
  'faultMillis',
  'faultLimits',
  'fileSystem',
  'timeoutMillis',
  'startTimeoutMillis',
  'live',
];
const PROGRAM_OPTIONS: readonly string[] = ['messages', 'maelstrom'];
const OPTIONS: readonly string[] = [
  'name',
  'description',
  'expect',
  'nodes',
  'workload',
  'guarantees',
  'faults',
  'targets',
  ...new Set([...Object.keys(MINIMA), ...SERVICE_OPTIONS, ...PROGRAM_OPTIONS]),
];
const ATOMIC_OPTIONS: readonly string[] = [
  'name',
  'description',
  'expect',
  'secrets',
  'unconfined',
  'nodes',
  'setup',
  'workload',
  'guarantees',
  'timeoutMillis',
  'startTimeoutMillis',
];
const HOST_NAME = /^[a-z](?:[a-z0-9-]*[a-z0-9])?$/;
const ALIAS = /^[a-z0-9-]+(?:\.[a-z0-9-]+)*$/i;

const EXAMPLE = `{ address: '10.0.0.1', via: ['ssh', 'root@10.0.0.1'] }`;
const FIELDS = ['address', 'via'];
const IPV4 = /^(?!127\.|0\.)\d{1,3}(\.\d{1,3}){3}$/;

/**
 * Defines a test of real code: Node services, stores, commands, or programs that speak Maelstrom's protocol. Export it
 * from a file, and pass that file to `capcheck run` or `capcheck live`. Paths in it are relative to that file. See
 * docs/reference/test-file.md.
 *
 * @throws UnknownNameError for an unknown option, fault or role; another Error for any other invalid option
 *
 * @example
 * ```ts
 * import { defineTest, http, node, postgres, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: {
 *     db: postgres({ schema: './schema.sql' }),
 *     api: node('./server.js', { count: 2, env: { DATABASE_URL: 'postgres://postgres@db/shop' } }),
 *   },
 *   workload: workloads.uniqueIds(),
 *   client: ({ pick }) => ({ generate: () => http.post<number>(`http://${pick('api')}:3000/tickets`) }),
 * });
 * ```
 */
export function defineTest<
  Role extends string,
  Calls = UntypedCalls,
  Setup = unknown,
  Client extends ClientFunctions<Calls> = ClientFunctions<Calls>,
  Library = unknown,
>(definition: TestDefinition<Role, Calls, Setup, Client, Library>): DefinedTest<Role, Calls, Setup, Client, Library> {
  const { guarantees, ...others } = definition;
  const factories = { invariant, linearizableModel } as GuaranteeFactories<
    Role,
    ClientCalls<Calls, Client, Library>,
    Setup
  >;
  // Reject a function that returns nothing, rather than treating it as an empty list of guarantees.
  const list = typeof guarantees === 'function' ? (guarantees(factories) ?? null) : guarantees;
  const test = {
    format: 'capcheck-test/1',
    definition: { ...others, ...(list !== undefined && { guarantees: list }) },
  } as const;
  const untyped = contentOf(test);
  for (const option of Object.keys(untyped)) requireKnown('defineTest option', option, OPTIONS);
  checkNodes(untyped);
  checkAliases(untyped);
  checkCommonOptions(untyped);
  checkFaults(untyped);
  checkSecrets(untyped.secrets);
  if (untyped.fileSystem !== undefined) requireKnown('fileSystem', untyped.fileSystem, FILE_SYSTEMS);
  checkGuarantees(untyped);
  if (isAtomic(untyped)) checkAtomicOptions(untyped);
  else if (hasPrograms(untyped)) checkProgramOptions(untyped);
  else checkServiceOptions(untyped);
  return test;
}

/** The definition of a `DefinedTest`, as the runners see it. */
export function contentOf({ definition }: { readonly definition: object }): TestContent {
  return definition as TestContent;
}

/** Whether a value is the result of `defineTest`. */
export function isDefinedTest(value: unknown): value is DefinedTest {
  return Reflect.get(Object(value), 'format') === 'capcheck-test/1';
}

function checkNodes(definition: TestContent): void {
  const { nodes, targets = [] } = definition;
  const roles = Object.keys(Object(nodes));
  if (roles.length === 0)
    throw new TypeError(
      `"nodes" must have at least one role, as in { api: node('./server.js') }. capcheck has to start the service itself in order to see its traffic. Only the database may already be running, as in postgres({ url }).`,
    );
  for (const role of roles) {
    if (!HOST_NAME.test(role))
      throw new TypeError(`invalid role "${role}": a role is a host name; use lowercase letters, digits and hyphens.`);
    if (typeof nodes[role]?.count !== 'number')
      throw new TypeError(
        `"nodes.${role}" must be the result of node(), command(), maelstromNode(), or a store such as redis().`,
      );
  }
  const other = hasPrograms(definition) ? roles.find((role) => nodes[role]!.program === undefined) : undefined;
  if (other !== undefined)
    throw new TypeError(
      `"nodes.${other}" cannot share a test with maelstromNode(), because Maelstrom programs have no TCP network.`,
    );
  const hosts = allHosts(definition);
  const taken = hosts.find((host, i) => hosts.indexOf(host) < i || /^(c\d+|clients|nemesis|localhost)$/.test(host));
  if (taken !== undefined) throw new TypeError(`the host name "${taken}" is already in use; rename it or its role.`);
  for (const role of targets) requireKnown('role', role, roles);
  const [untouchable] = targets.flatMap((role) => whyUntouchable(definition, role) ?? []);
  if (untouchable !== undefined) throw new TypeError(`${untouchable}; remove it from "targets".`);
  if (definition.live?.proxies === false && roles.some((role) => nodes[role]!.live?.server))
    throw new TypeError('a store with a "url" is reached through proxies; remove "live.proxies".');
  const spared = roles.find(
    (role) =>
      nodes[role]!.upgrade !== undefined && !(definition.targets?.includes(role) ?? !isDependency(nodes[role]!)),
  );
  if (spared !== undefined)
    throw new TypeError(`"nodes.${spared}" has an upgrade, which would never be deployed: add the role to "targets".`);
  const volatile = targets.find((role) => nodes[role]!.isVolatile === true);
  if (volatile !== undefined)
    throw new TypeError(`"targets" cannot include ${volatile}: a crash would lose state that the real service keeps.`);
}

function checkAliases(definition: TestContent): void {
  const taken = [...allHosts(definition), 'localhost'];
  for (const [role, { aliases, count }] of Object.entries(definition.nodes)) {
    if (aliases === undefined) continue;
    if (!Array.isArray(aliases) || aliases.length === 0 || !aliases.every((alias) => ALIAS.test(alias)))
      throw new TypeError(`the aliases of "nodes.${role}" must be a list of host names, such as ['api.stripe.com'].`);
    if (count > 1) throw new TypeError(`"nodes.${role}" has aliases, so its count must be 1.`);
    for (const alias of aliases.map((name: string) => name.toLowerCase())) {
      if (taken.includes(alias)) throw new TypeError(`the alias "${alias}" of "nodes.${role}" is already in use.`);
      taken.push(alias);
    }
  }
}

function checkGuarantees(definition: TestContent): void {
  const { workload, guarantees = [] } = definition;
  if (!Array.isArray(guarantees) || guarantees.some((one) => typeof one?.check !== 'function'))
    throw new TypeError(
      `"guarantees" must be a list of guarantees, such as [invariant(name, check)], or a function that returns one.`,
    );
  const all = new Set([RECOVERY, ...(typeof workload === 'string' ? [] : workload.guarantees), ...guarantees]);
  const names = [
    NO_UNEXPECTED_EXIT,
    ...(definition.replicas ? [REPLICAS_AGREE] : []),
    ...[...all].map(({ name }) => name),
  ];
  const repeated = names.find((name, i) => names.indexOf(name) < i);
  if (repeated !== undefined) throw new TypeError(`two guarantees are named "${repeated}"; rename one.`);
  finalQueriesOf(definition);
  for (const { roles = [] } of logPatternsOf(definition)) {
    if (hasPrograms(definition)) throw new TypeError('noLogLine() does not apply to maelstromNode() tests.');
    for (const role of roles) requireKnown('role', role, Object.keys(definition.nodes));
  }
}

function checkCommonOptions(definition: TestContent): void {
  const { workload, expect } = definition;
  checkNumbers(definition, MINIMA, '');
  if (typeof workload !== 'string' && typeof workload?.generator !== 'function')
    throw new TypeError(`"workload" must be a workload, such as workloads.payments(), or a name, such as 'lin-kv'.`);
  if (definition.setup !== undefined && typeof definition.setup !== 'function')
    throw new TypeError('"setup" must be a function.');
  if (expect !== undefined) requireKnown('expected verdict', expect, ['holds', 'violated']);
}

function checkFaults(definition: TestContent): void {
  const { nodes, faults = [] } = definition;
  if (!Array.isArray(faults) || faults.some((one) => typeof one !== 'string' && one?.format !== 'capcheck-fault/1'))
    throw new TypeError(
      `"faults" must be a list of fault names or defineFault() results, such as ['partition', 'crash'].`,
    );
  const own = ownFaultsOf(definition);
  for (const [i, { name, targets = [] }] of own.entries()) {
    if (hasPrograms(definition)) throw new TypeError('defineFault() does not apply to maelstromNode() tests.');
    if (own.findIndex((other) => other.name === name) < i)
      throw new TypeError(`two faults are named "${name}"; rename one.`);
    if (targets !== 'leader') for (const role of targets) requireKnown('role', role, Object.keys(nodes));
    else if (Object.values(nodes).every(({ live }) => live?.leader === undefined))
      throw new TypeError(`the fault ${name} targets the leader, but no role has a "leader" hook.`);
  }
  const complete = completeFaults(definition);
  const names = faultNamesOf({ nodes, faults: complete.faults });
  const added = complete.hasDefaultFaults && !hasPrograms(definition) ? SIMULATED_DEFAULTS : [];
  const { kinds } = resolveFaults([...names, ...added], {
    presets: hasPrograms(definition) ? PRESETS : [...PRESETS, STARTUP],
    customKinds: definedKindsOf(definition).map(({ kind }) => kind),
  });
  const lacking = kinds.find((kind) => names.includes(kind) && needsDefinition(kind));
  if (lacking !== undefined && !hasPrograms(definition))
    throw new TypeError(`cannot inject ${lacking}: ${NOT_DEFINED}.`);
}

/**
 * Rejects options that make no sense in an atomicity test. It chooses its own requests and faults, and it restores the
 * data after every trial, so only invariants can be checked.
 */
function checkAtomicOptions(definition: TestContent): void {
  const given = Object.keys(definition).find((option) => !ATOMIC_OPTIONS.includes(option));
  if (given !== undefined)
    throw new TypeError(
      `"${given}" does not apply to workloads.atomic(), which chooses its own requests and faults; remove it.`,
    );
  const other = definition.guarantees?.find(({ anomalies }) => !(BROKEN_INVARIANT in anomalies));
  if (other !== undefined)
    throw new TypeError(
      `the guarantee ${other.name} does not apply to workloads.atomic(), which checks only invariant(); remove it.`,
    );
  const { accept, final } = (definition.workload as AtomicWorkload).atomic;
  const invariants = (definition.guarantees ?? []).map(({ name }) => `invariant:${name}`);
  for (const { table } of accept)
    if (table?.startsWith('invariant:')) requireKnown('"accept" table', table, invariants);
  if (final.length > 0 && !definition.guarantees?.length)
    throw new TypeError(
      'the "final" operations of workloads.atomic() are for invariants; add one to "guarantees", or remove "final".',
    );
  if (hasPrograms(definition) || hasUpgrade(definition))
    throw new TypeError('workloads.atomic() can test neither maelstromNode() nor a node with an upgrade.');
}

function checkProgramOptions(definition: TestContent): void {
  refuseOptions(definition, SERVICE_OPTIONS, 'does not apply to');
  if (typeof definition.workload !== 'string') refuseOptions(definition.workload, ['padding'], 'does not apply to');
}

function checkServiceOptions(definition: TestContent): void {
  const { nodes, client, singleRequests, live = {}, faultLimits = {} } = definition;
  refuseOptions(definition, PROGRAM_OPTIONS, 'applies only to');
  if (client === undefined ? librariesOf(definition).length !== 1 : typeof client !== 'function')
    throw new TypeError(
      '"client" must be a function that returns one function for each operation. Only a test with one library() can omit it.',
    );
  if (Object(faultLimits) !== faultLimits)
    throw new TypeError('"faultLimits" must be an object, such as { overlap: false }.');
  for (const limit of Object.keys(faultLimits))
    requireKnown('fault limit', limit, ['overlap', ...Object.keys(LIMIT_MINIMA)]);
  checkNumbers(faultLimits, LIMIT_MINIMA, 'faultLimits.');
  const switches = {
    singleRequests,
    unconfined: definition.unconfined,
    'live.proxies': live.proxies,
    'faultLimits.overlap': faultLimits.overlap,
  };
  for (const [option, value] of Object.entries(switches))
    if (value !== undefined && typeof value !== 'boolean')
      throw new TypeError(`"${option}" must be true or false, not ${JSON.stringify(value)}.`);
  for (const option of Object.keys(live))
    requireKnown('live option', option, [...Object.keys(LIVE_MINIMA), 'links', 'proxies', 'machines']);
  checkMachines(definition);
  checkNumbers(live, LIVE_MINIMA, 'live.');
  if (live.links?.length === 0)
    throw new TypeError(`"live.links" must have at least one link, as in [['clients', 'api']].`);
  for (const [from, to] of live.links ?? []) {
    requireKnown('role', from, [CLIENTS, ...Object.keys(nodes)]);
    requireKnown('role', to, Object.keys(nodes));
  }
  checkReplicas(definition);
  checkCap(definition);
}

function checkReplicas({ nodes, replicas }: TestContent): void {
  if (replicas === undefined) return;
  const entries = Object.entries(Object(replicas));
  if (entries.length === 0 || entries.some(([, open]) => typeof open !== 'function'))
    throw new TypeError(
      `"replicas" must have a function for each replicated role, as in { ${Object.keys(nodes)[0]}: ({ host }) => ({ read: … }) }.`,
    );
  for (const [role] of entries) requireKnown('role', role, Object.keys(nodes));
}

function checkCap(definition: TestContent): void {
  const { cap, capRoles = {}, nodes, live } = definition;
  if (cap === undefined) {
    const unused = ['capRoles', 'failoverMillis', 'limitations', 'maxPercentInFaults'].find(
      (option) => option in definition,
    );
    if (unused !== undefined) throw new TypeError(`"${unused}" has no effect without "cap"; remove it.`);
    return;
  }
  requireKnown('cap', cap, ['CP', 'AP']);
  if (Object(capRoles) !== capRoles) throw new TypeError(`"capRoles" must be an object, such as { replicas: 'db' }.`);
  for (const [part, role] of Object.entries(capRoles)) {
    requireKnown('option of capRoles', part, ['replicas', 'entry']);
    requireKnown('role', role, Object.keys(nodes));
  }
  capRolesOf(definition);
  if (live?.links?.some(([from]) => from === CLIENTS) === true)
    throw new TypeError(`with "cap", clients must always reach their home; remove '${CLIENTS}' from "live.links".`);
}

function checkNumbers(options: object, minima: Readonly<Record<string, number>>, prefix: string): void {
  for (const [option, value] of Object.entries(options)) {
    const min = minima[option];
    if (min !== undefined && !(Number.isSafeInteger(value) && value >= min))
      throw new TypeError(`"${prefix}${option}" must be an integer of at least ${min}, not ${String(value)}.`);
  }
}

function refuseOptions(definition: object, options: readonly string[], relation: string): void {
  const given = options.find((option) => option in definition);
  if (given !== undefined) throw new TypeError(`"${given}" ${relation} maelstromNode() tests; remove it.`);
}

function requireKnown(what: string, name: string, known: readonly string[]): void {
  if (!known.includes(name)) throw new UnknownNameError(what, name, known);
}

/** Validates the option `live.machines`. @throws TypeError; UnknownNameError for an unknown host or field */
function checkMachines(test: TestContent): void {
  const machines = test.live?.machines;
  if (machines === undefined) return;
  const hosts = allHosts(test);
  if (Object(machines) !== machines || Array.isArray(machines))
    throw new TypeError(`"live.machines" must map host names to machines, as in { ${hosts[0]}: ${EXAMPLE} }.`);
  for (const host of Object.keys(machines)) if (!hosts.includes(host)) throw new UnknownNameError('host', host, hosts);
  for (const host of hosts) {
    const machine = machines[host];
    const option = `live.machines.${host}`;
    if (!machine || typeof machine !== 'object')
      throw new TypeError(`every host needs a machine: set "${option}" to something like ${EXAMPLE}.`);
    const unknown = Object.keys(machine).find((field) => !FIELDS.includes(field));
    if (unknown !== undefined) throw new UnknownNameError('machine option', unknown, FIELDS);
    const { address, via } = machine;
    if (!IPV4.test(address))
      throw new TypeError(`"${option}.address" must be an IPv4 address that other machines can reach, not ${address}.`);
    if (!Array.isArray(via) || via.length === 0 || via.some((word) => typeof word !== 'string'))
      throw new TypeError(`"${option}.via" must be a list of strings, such as ['ssh', 'root@${address}'].`);
    const first = hosts.find((other) => machines[other]?.address === address);
    if (first !== host)
      throw new TypeError(`${first} and ${host} both have the address ${address}; each needs its own machine.`);
  }
  if (isAtomic(test)) throw new TypeError('workloads.atomic() runs only on this machine; remove "live.machines".');
  for (const [role, { aliases, live }] of Object.entries(test.nodes)) {
    const localOptions = { aliases, url: live?.server, diskMebibytes: live?.diskMebibytes };
    for (const [option, value] of Object.entries(localOptions))
      if (value !== undefined)
        throw new TypeError(`"live.machines" does not support the option "${option}" of "nodes.${role}".`);
  }
}
