// What the fake payment provider does with idempotency keys, over HTTP and in Maelstrom's protocol alike. It follows
// https://docs.stripe.com/api/idempotent_requests.

/** A request to the provider takes this long, so that retries and faults can overlap it. */
export const PROCESSING_MILLIS = 200;

/** The first request with each key: its parameters, and its reply once it has ended. */
export type KeyedRequests<Reply> = Map<string, { readonly fingerprint: string; readonly reply?: Reply }>;

/** Why a request must not be executed. */
export type Repeat<Reply> =
  | { readonly kind: 'replayed'; readonly reply: Reply }
  | { readonly kind: 'in-progress' | 'other-parameters'; readonly message: string };

/** Takes a key for a request. Returns undefined if the key is new, and the caller must then store its reply. */
export function claimKey<Reply>(
  requests: KeyedRequests<Reply>,
  key: string,
  fingerprint: string,
): Repeat<Reply> | undefined {
  const earlier = requests.get(key);
  if (earlier === undefined) {
    requests.set(key, { fingerprint });
    return undefined;
  }
  if (earlier.fingerprint !== fingerprint)
    return { kind: 'other-parameters', message: `The key ${key} was first used with other parameters.` };
  if (earlier.reply !== undefined) return { kind: 'replayed', reply: earlier.reply };
  return { kind: 'in-progress', message: `Another request with the key ${key} is in progress.` };
}
