import type { ExperimentRequest, RunRequest } from '../link.ts';
import type { HistoryOptions } from '../messages.ts';

/** The run of a page without a link. A browser test checks that it still fails. */
export const DEFAULT_RUN: RunRequest = {
  system: 'kafka',
  variant: 'acks-one',
  preset: 'split-brain',
  outsideFaultModel: null,
  seed: 4,
  operations: 200,
  removed: [],
  added: [],
};

export const DEFAULT_EXPERIMENT: ExperimentRequest = { system: 'dynamo', experiment: 'overlapping-quorums' };

interface ExampleHistory {
  readonly title: string;
  readonly name: string;
  readonly options: HistoryOptions;
  readonly text: string;
}

export const EXAMPLE_HISTORIES: readonly ExampleHistory[] = [
  {
    title: 'A stale read during a partition',
    name: 'stale-read.edn',
    options: { spec: 'cas-register' },
    text: `{:type :invoke, :f :write, :value 1, :time 10000000, :process 0}
{:type :ok, :f :write, :value 1, :time 42000000, :process 0}
{:type :invoke, :f :read, :value nil, :time 50000000, :process 2}
{:type :ok, :f :read, :value 1, :time 71000000, :process 2}
{:type :info, :f :start-partition, :value [:isolated {"n1" #{"n2" "n3"}, "n2" #{"n1"}, "n3" #{"n1"}}], :time 90000000, :process :nemesis}
{:type :invoke, :f :cas, :value [1 2], :time 110000000, :process 1}
{:type :invoke, :f :read, :value nil, :time 120000000, :process 0}
{:type :ok, :f :read, :value 1, :time 138000000, :process 0}
{:type :ok, :f :cas, :value [1 2], :time 175000000, :process 1}
{:type :invoke, :f :read, :value nil, :time 190000000, :process 2}
{:type :ok, :f :read, :value 2, :time 214000000, :process 2}
{:type :invoke, :f :read, :value nil, :time 230000000, :process 0}
{:type :ok, :f :read, :value 1, :time 251000000, :process 0}
{:type :info, :f :stop-partition, :value :network-healed, :time 280000000, :process :nemesis}
`,
  },
  {
    title: 'Write skew: snapshot isolation, but not serializable',
    name: 'write-skew.edn',
    options: { isolation: 'serializable' },
    text: `{:type :invoke, :f :txn, :value [[:append :x 1] [:append :y 1]], :time 10000000, :process 0}
{:type :ok, :f :txn, :value [[:append :x 1] [:append :y 1]], :time 35000000, :process 0}
{:type :invoke, :f :txn, :value [[:r :x nil] [:append :y 2]], :time 50000000, :process 1}
{:type :invoke, :f :txn, :value [[:r :y nil] [:append :x 2]], :time 58000000, :process 2}
{:type :ok, :f :txn, :value [[:r :x [1]] [:append :y 2]], :time 91000000, :process 1}
{:type :ok, :f :txn, :value [[:r :y [1]] [:append :x 2]], :time 104000000, :process 2}
{:type :invoke, :f :txn, :value [[:r :x nil] [:r :y nil]], :time 120000000, :process 0}
{:type :ok, :f :txn, :value [[:r :x [1 2]] [:r :y [1 2]]], :time 139000000, :process 0}
`,
  },
];
