import type { Plan } from '../../../definition/plan.ts';
import type { Ending } from '../../../definition/run.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import type { OutputLine } from '../../../history/text/output-lines.ts';
import type { TestOrigin } from '../../definition/tests/test.ts';
import type { Variables } from '../../support/node-environment.ts';

/** A message to the driver. */
export type DriverRequest =
  | {
      readonly type: 'run';
      readonly origin: TestOrigin;
      readonly plan: Plan;
      readonly proxies: boolean;
      /** The Unix sockets of the machine's own stores. Undefined if the driver has no namespaces of its own. */
      readonly foreignSockets: readonly string[] | undefined;
      /** The layers of the overlay on the test file's folder; none if the driver has no namespaces. */
      readonly testLayers: readonly string[];
      /** Set if the driver must work in a copy of the project: the variables that lead nodes to writable folders. */
      readonly ownFolders: Variables | undefined;
      readonly gatewaySockets: Readonly<Record<string, string>>;
      readonly caveats: readonly string[];
    }
  | { readonly type: 'archive'; readonly path: string }
  | { readonly type: 'stop' }
  | { readonly type: 'exit' };

/** A message from the driver. `origin` is time 0 of the history. */
export type DriverReport =
  | { readonly type: 'progress'; readonly message: string }
  | { readonly type: 'origin'; readonly nanos: number }
  | { readonly type: 'output'; readonly line: StampedLine }
  | { readonly type: 'operation'; readonly operation: Operation }
  | { readonly type: 'ended'; readonly ending: Ending | undefined }
  | { readonly type: 'archived' };

export interface StampedLine extends Pick<OutputLine, 'node' | 'stream' | 'text'> {
  readonly nanos: number;
}

/** The machine's monotonic clock, which is the same in all processes. */
export function monotonicNanos(): number {
  return Number(process.hrtime.bigint());
}
