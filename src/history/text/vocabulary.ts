import type { OperationClass } from '../declarations.ts';
import type { Units } from './values.ts';

/** One kind of client operation: its class, for checkers, and its wording, for reports. */
export interface OperationDeclaration extends OperationClass {
  /** Set for a write whose result is checked, such as a dequeue. As for a read, a client function must then return one. */
  readonly hasResult?: boolean;
  /** The request as a noun phrase, from the invocation's value: `reservation r4 of 2 units`. Default: name and value. */
  describe?(value: unknown): string;
  /**
   * The result of a successful operation, as a noun phrase, from the completion's value: `i1 and i2`. Default: nothing if
   * there is a `describe`, otherwise whatever the completion adds to the request.
   */
  describeResult?(value: unknown): string;
  /** The fields of the value that name the objects that it reads or writes. Pages filter and select operations by them. */
  readonly keyFields?: readonly string[];
}

/** Whether the anomaly that is being described cites a key, name or value. */
export type IsCited = (value: unknown) => boolean;

/** One kind of observation that servers record. */
export interface ObservationDeclaration {
  /**
   * The observation as a predicate of which the server is the subject: `holds 3 for x`. Use `isCited` to select the
   * relevant part of a large observation. Default, also if the result is undefined: the name and the cited fields.
   */
  describe?(value: unknown, isCited: IsCited): string | undefined;
  /**
   * Set if the observation means that its server leads a group until the next one about that group. Pages draw it as
   * an interval. `group` and `label` are names of fields of the value.
   */
  readonly leadership?: { readonly group: string; readonly label: string };
}

/** The operations and observations of a system or workload, by name (`f`). */
export interface Vocabulary {
  readonly operations: Readonly<Record<string, OperationDeclaration>>;
  readonly observations?: Readonly<Record<string, ObservationDeclaration>>;
  /** The fields that hold times, in the values of operations, observations and broken invariants: `{ until: 'timestamp' }`. */
  readonly units?: Units;
}
