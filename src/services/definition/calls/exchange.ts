/** An HTTP request from a test client, with its response. Plain data. */
export interface Exchange {
  /** Unknown for a request that was not sent with `http`. */
  readonly method?: string;
  readonly url: string;
  readonly body?: string;
  /** Undefined until the response arrives. */
  response?: { readonly status: number; readonly body: string };
}
