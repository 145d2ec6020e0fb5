import { Refused } from 'capcheck';

/** Sends and receives JSON. The HTTP helpers of the two builds have different names, but behave like this one. */
export async function request<T>(method: string, url: string, body?: object, headers?: object): Promise<T> {
  const response = await fetch(url, {
    method,
    headers: { 'content-type': 'application/json', ...headers },
    ...(body && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  // Redmine answers so to the later one of two concurrent updates.
  if (response.status === 422) throw new Refused('conflict');
  if (!response.ok) throw new Error(`${method} ${new URL(url).pathname} returned ${response.status}`);
  return (text !== '' && response.headers.get('content-type')?.includes('json') ? JSON.parse(text) : null) as T;
}
