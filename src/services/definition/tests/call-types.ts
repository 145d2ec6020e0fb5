// Carries types from a workload's `calls`, through the client functions, to invariants and models.
import type { Guarantee } from '../../../checkers/core/guarantee.ts';
import type { Untyped } from '../../../support/json-data.ts';
import type { Timestamped } from '../clients/timestamps.ts';

/** The name of the client function for an operation: `listCharges` for `list-charges`. */
export function functionNameOf(operation: string): string {
  return operation.replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
}

/** The names of a workload's operations, in camel case. */
export type NameIn<Calls> = keyof Calls extends never ? string : keyof Calls & string;

/** The argument of an operation's client function. */
export type InputIn<Calls, Name> = Name extends keyof Calls
  ? Calls[Name] extends (input: infer Input) => unknown
    ? Input
    : never
  : Untyped;

/** The result of an operation's client function. */
export type OutputIn<Calls, Name> = Name extends keyof Calls
  ? Calls[Name] extends (input: never) => infer Output
    ? WithoutTimestamps<Awaited<Output>>
    : never
  : Untyped;

type WithoutTimestamps<Output> = unknown extends Output
  ? Output
  : Output extends Timestamped<infer Result>
    ? Result
    : Output;

/** A workload's calls, with `unknown` outputs replaced by the client's or library's return types. */
export type ClientCalls<Calls, Client, Library> = {
  [Name in keyof Calls]: (
    input: InputIn<Calls, Name>,
  ) => FirstKnown<
    OutputIn<Calls, Name>,
    RecordedOutput<
      InputIn<Calls, Name>,
      unknown extends Library ? OutputIn<Client, Name> : FirstKnown<OutputIn<Client, Name>, OutputIn<Library, Name>>
    >
  >;
};

type FirstKnown<First, Second> = unknown extends First ? Second : First;

/** A write that returns nothing repeats its input in the history. */
type RecordedOutput<Input, Output> = unknown extends Output ? Output : Output extends void ? Input : Output;

/**
 * The call types for a plain list of guarantees, which TypeScript checks before inferring the result of `client`. If an
 * uninferred output is used, the field name below appears in the compiler error.
 */
export type WorkloadCalls<Calls> = {
  [Name in keyof Calls]: (
    input: InputIn<Calls, Name>,
  ) => unknown extends OutputIn<Calls, Name>
    ? { 'for typed outputs, write guarantees: ({ invariant }) => [...]': never }
    : OutputIn<Calls, Name>;
};

/** A guarantee that gets its types from the workload and the `setup` of its test. */
export interface TestGuarantee<Calls, Setup = unknown> extends Guarantee {
  /**
   * This signature exists only to guide type inference, and can never be called. TypeScript defers checking a call that
   * returns a function, so the workload's type is inferred before the guarantee is checked.
   */
  (calls: Calls, setup: Setup, never: never): never;
}
