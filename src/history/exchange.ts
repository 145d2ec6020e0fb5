/** An HTTP request of a test's client, with its response. Plain data. */
export interface Exchange {
  /** Unknown for a request that was not sent with `http`. */
  readonly method?: string;
  readonly url: string;
  readonly body?: string;
  /** Absent until it has arrived. */
  response?: { readonly status: number; readonly body: string };
}
