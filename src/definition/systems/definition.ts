import type { StatedCap } from '../../checkers/core/claims/normalize-claim.ts';
import type { FaultModel } from '../../nemesis/fault-model.ts';
import type { FaultKind } from '../../nemesis/faults/catalogue.ts';
import type { PresetDefinition } from '../../nemesis/preset.ts';
import type { Scenario } from '../../nemesis/scenario.generated.ts';
import type { Host } from '../../simulation/host.ts';
import type { Program } from '../../simulation/node.ts';
import type { Message } from '../../simulation/request.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { Client } from '../../workloads/client-program.ts';
import type { SystemWorkload } from '../../workloads/plan-operations.ts';
import type { DrawnOperation } from '../../workloads/planned-operation.ts';
import type { Random } from '../../workloads/random.ts';
import type { Settings } from '../plan.ts';
import type { Claim } from './claim.ts';
import type { Override } from './overrides.ts';
import type { Runner, System, SystemPlan, Variant } from './system.ts';

/**
 * A claim with defaults: no `tradeoffs`, no `outsideFaultModel` faults, and one second to recover. The default fault
 * model allows partitions, crashes, power losses, pauses, and lost, duplicated, reordered and delayed messages. Clocks
 * are up to 5 ms wrong, unless `clockOffsetMicros` states another bound, and disks survive. With a `runner`, the default is to allow every fault that the runner supports. In
 * `faultModel.faults`, `default` stands for the default kinds, as in `['default', 'slow-disk']`.
 */
export interface ClaimDefinition
  extends
    Pick<Claim, 'guarantees' | 'operations'>,
    Partial<Omit<Claim, 'cap' | 'guarantees' | 'operations' | 'faultModel'>> {
  /** The choice during a partition, which adds the guarantees that check it. See docs/reference/cap.md. */
  readonly cap?: StatedCap;
  readonly faultModel?: Partial<Omit<FaultModel, 'faults'> & { readonly faults: readonly (FaultKind | 'default')[] }>;
}

/** The system with one bug. By default, it must violate the claim's first guarantee in the system's default search. */
export interface VariantDefinition<Mechanisms = object> extends Pick<Variant, 'name'>, Partial<Omit<Variant, 'name'>> {
  /** A bug in the code: subclasses whose methods replace the correct ones. */
  readonly overrides?: readonly Override[];
  /** A bug in the configuration: values that replace the correct ones. */
  readonly mechanisms?: Partial<Mechanisms>;
}

/** The configuration that a node's program gets. */
export interface NodeContext<Mechanisms = object, Drawn extends Settings = Settings> {
  /** The servers and clients of the run, with their places. */
  readonly topology: SystemPlan['topology'];
  /** The result of `drawSettings`, with the values that a scenario or a preset fixes. */
  readonly settings: Drawn;
  /** Names of all servers. For a client, its local server comes first. */
  readonly servers: readonly string[];
  /** The mechanisms of the correct system, or of the plan's variant. */
  readonly mechanisms: Mechanisms;
}

/** Creates a server's program, at its first start and after each crash. */
type ServerFactory<Context> = (host: Host<Message>, context: Context) => Program;

/** The nodes of a system: one factory for servers and one for clients, a function that adds all of them, or a runner. */
type Nodes<Mechanisms, Context> =
  | {
      /**
       * Creates a server's program, at its first start and after each crash. For several roles, give an object with one
       * such function for each name without its number: `{ broker, controller }` for `broker1` or `broker-1`, and so on.
       */
      readonly server: ServerFactory<Context> | Readonly<Record<string, ServerFactory<Context>>>;
      client(host: Host<Message>, context: Context): Client;
    }
  | { build(simulation: Simulation, plan: SystemPlan, mechanisms: Mechanisms): void }
  | { readonly runner: Runner };

/** A system's operations, generated either one at a time or as a complete schedule. */
type Operations =
  | {
      /**
       * Generates an operation. `id` is unique in the plan, so use it as a value to make each write traceable. A list is a
       * chain: its operations get `id`, `id + 1` and so on, and the next client starts each one as the one before it ends.
       */
      generate(random: Random, id: number): DrawnOperation | readonly DrawnOperation[];
      /** Operations that each client performs after recovery, such as a read of everything. */
      readonly finalOperations?: readonly DrawnOperation[];
    }
  | Pick<System, 'drawOperations'>;

/** The operations and the claim: given separately, or as a workload. */
type Test =
  | ({ readonly claim: ClaimDefinition } & Operations)
  | {
      /** Supplies the operations, their declarations and the first guarantees. Its final operations are marked `final?`. */
      readonly workload: SystemWorkload;
      /**
       * Extends the workload. The claim's guarantees are added, and its declarations replace any with the same name.
       */
      readonly claim?: Partial<ClaimDefinition>;
    };

interface Basics<Mechanisms, Drawn>
  extends
    Pick<System, 'name'>,
    Partial<Omit<System, 'name' | 'claim' | 'variants' | 'presets' | 'drawOperations' | 'drawSettings' | 'build'>> {
  /** Picks a run's sizes and timeouts, so that seeds cover several configurations. Default: no settings. */
  drawSettings?(random: Random): Drawn;
  /** Configuration that variants can override, with the correct values. `--set` can change numbers and switches. */
  readonly mechanisms?: Mechanisms;
  readonly variants?: readonly VariantDefinition<NoInfer<Mechanisms>>[];
  /** Presets in addition to the built-in ones. */
  readonly presets?: readonly PresetDefinition[];
  /** Scripts of outages. Short for experiments which state that the claim holds in them. */
  readonly incidents?: readonly Scenario[];
}

/**
 * The argument of `defineSystem`. Defaults: three servers in separate zones, five clients, no settings, and ten seconds of
 * faults.
 */
export type SystemDefinition<Mechanisms, Drawn extends Settings = Settings> = Basics<Mechanisms, Drawn> &
  Nodes<NoInfer<Mechanisms>, NodeContext<NoInfer<Mechanisms>, NoInfer<Drawn>>> &
  Test;

/** The result of `defineSystem`. */
export interface DefinedSystem<Mechanisms = object> extends System {
  /** The argument of `defineSystem`. Spread it into another definition to add faults, presets or variants. */
  readonly definition: SystemDefinition<Mechanisms>;
  /**
   * The mechanisms of a variant, or of the correct system for null.
   *
   * @throws UnknownNameError for an unknown variant
   */
  mechanismsOf(variant: string | null): Mechanisms;
}
