import type { Host } from 'capcheck/unstable/simulation';
import type { Config } from './config.ts';
import type { KafkaMessage } from './messages.ts';
import type { Metadata, MetadataCommand } from './metadata.ts';

/** The services that a broker's components share. */
export interface BrokerContext {
  readonly host: Host<KafkaMessage>;
  readonly config: Config;
  /** The cluster's metadata, as applied by this broker so far. */
  readonly metadata: Metadata;
  /** Sends a change to the controller, without waiting for the outcome. */
  readonly propose: (command: MetadataCommand) => void;
  /** Whether this broker has registered with the controller since its last restart. */
  readonly isRegistered: () => boolean;
}

export type PartitionContext = BrokerContext & { readonly partition: string };

/** The state that a broker shares with the controller on the same server. */
export type ServerContext = Pick<BrokerContext, 'host' | 'config' | 'metadata'> & {
  readonly members: readonly string[];
};
