import type { Catalogue } from '../../definition/catalogue.ts';
import type { PlanRequest } from '../../definition/plan.ts';
import { Redactor } from '../../definition/secrets/redactor.ts';
import { capabilitiesOf, systemNamed } from '../../definition/systems/look-up.ts';
import { describeNondeterminism, describePair } from '../../report/reporters/text/determinism-text.ts';
import { replayCommand } from '../../report/reporters/text/reproduce.ts';
import { EXIT_INTERNAL, type Terminal } from '../../report/terminal.ts';
import { systemsOf } from '../../search/campaign/choose-settings.ts';
import { type Nondeterminism, type Pair, proveDeterminism } from '../../search/determinism/prove-determinism.ts';
import { findProgram } from '../../support/find-program.ts';

/** Common names of installed Node versions. */
const OTHER_NODES: readonly string[] = ['node26', 'node27', 'node28'];

interface CompareOptions {
  /** The Node binary for the second process. Default: the current one, then every other Node on the PATH. */
  readonly nodeBinary?: string;
  readonly json?: boolean;
}

/** Runs each plan in two processes, and prints where they differ. Returns the exit code. */
export async function compareProcesses(
  catalogue: Catalogue,
  requests: readonly PlanRequest[],
  options: CompareOptions,
  terminal: Terminal,
): Promise<number> {
  const mayDiverge = systemsOf(catalogue, requests).some((system) => capabilitiesOf(system).mayDiverge);
  const wanted = options.nodeBinary === undefined && !mayDiverge ? OTHER_NODES : [];
  const others = wanted.flatMap((name) => findProgram(name, process.env['PATH']) ?? []);
  const found: Nondeterminism[] = [];
  const pairs: Pair[] = [];
  const onPair = (pair: Pair): void => {
    pairs.push(pair);
    terminal.err(`${pairs.length} of ${requests.length}: ${describePair(pair)}\n`);
    terminal.err(`  reproduce: ${replayCommand(catalogue, pair.request)}\n`);
  };
  for (const other of [options.nodeBinary ?? process.execPath, ...others]) {
    const nodes = [process.execPath, other] as const;
    const problems = await proveDeterminism(requests, {
      modules: catalogue.modules,
      nodes,
      nodeFlags: process.execArgv,
      ...(mayDiverge && { mayDiverge, onPair }),
    });
    const differing = problems.map((problem) => withoutSecrets(catalogue, problem));
    found.push(...differing);
    if (options.json !== true)
      print(catalogue, requests, differing, others.includes(other) ? other : undefined, terminal);
  }
  const tried = options.nodeBinary === undefined ? others : [options.nodeBinary];
  if (options.json === true)
    terminal.out(
      `${JSON.stringify({ runs: requests.length, otherNodes: tried, found, ...(mayDiverge && { pairs }) }, undefined, 2)}\n`,
    );
  else if (tried.length === 0 && !mayDiverge)
    terminal.out(`no other Node found on the PATH (${OTHER_NODES.join(', ')}): tested with ${process.version} only\n`);
  return found.length === 0 ? 0 : EXIT_INTERNAL;
}

function withoutSecrets({ systems }: Catalogue, problem: Nondeterminism): Nondeterminism {
  const { secrets } = systemNamed(systems, problem.request.system);
  return secrets === false ? problem : new Redactor(secrets ?? {}).learn(problem).redact(problem);
}

function print(
  catalogue: Catalogue,
  requests: readonly PlanRequest[],
  found: readonly Nondeterminism[],
  otherNode: string | undefined,
  terminal: Terminal,
): void {
  const where = otherNode === undefined ? '' : `, the second running ${otherNode}`;
  for (const [system, runs] of Map.groupBy(requests, (request) => request.system)) {
    const differing = found.filter(({ request }) => request.system === system).length;
    terminal.out(
      `${system}: ${runs.length - differing} of ${runs.length} plans ran identically in two processes${where}\n`,
    );
  }
  for (const problem of found) {
    terminal.out(`${describeNondeterminism(problem)}\n`);
    terminal.out(`  reproduce: ${replayCommand(catalogue, problem.request)}\n`);
  }
}
