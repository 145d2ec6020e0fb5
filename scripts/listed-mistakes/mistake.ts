/** In a file of src/models, `wrong` takes the place of `right`. */
export interface Edit {
  readonly file: string;
  readonly right: string;
  readonly wrong: string;
}

/** A mistake from the bug lists of real systems: an edit, or a variant that has it already. */
export type Mistake = (Edit | { readonly variant: string }) & {
  readonly mistake: string;
  /** Why no schedule makes it break a promise. That none has done so is no such reason. */
  readonly invisible?: string;
};
