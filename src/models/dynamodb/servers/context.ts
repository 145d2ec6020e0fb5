import type { ReplicatedLog } from 'capcheck/unstable/parts';
import type { Host } from 'capcheck/unstable/simulation';
import type { StorageOptions } from './config.ts';
import type { DynamodbMessage } from './messages.ts';
import type { Table } from './table.ts';

/** The state shared by a partition leader's background tasks. */
export interface PartitionContext {
  readonly host: Host<DynamodbMessage>;
  readonly options: StorageOptions;
  readonly partition: string;
  readonly table: Table;
  readonly log: ReplicatedLog;
}
