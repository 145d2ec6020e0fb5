import type { Settings } from '../plan.ts';
import type { PlannedOperation } from '../../workloads/planned-operation.ts';

/** The real system that a model is based on, and what the model adds to its description. Shown in reports. */
export interface Original {
  readonly company: string;
  /** Whether the real system's description states the CAP choice, or the model's author inferred it. */
  readonly choice: 'stated' | 'inferred';
  readonly exaggerations: readonly Exaggeration[];
}

/** A setting that is unrealistic on purpose, usually so that a rare event happens within a short run. */
export interface Exaggeration {
  /** Such as `leader lease`. */
  readonly setting: string;
  /** Its values in the model, with their unit. */
  readonly value: string;
  /** Omitted if the real value is not known. */
  readonly real?: string;
  /** One sentence. */
  readonly reason: string;
  /** Set if only some plans use this setting. The run report omits it if this returns false. */
  appliesTo?(plan: { readonly settings: Settings; readonly operations: readonly PlannedOperation[] }): boolean;
  /** The settings that turn the exaggeration off. Shrinking tries them, so a case keeps it only if needed. */
  readonly without?: Settings;
}
