/** Uses the global timer, so that in a simulated process it uses that process's clock. */
export const sleep = (millis: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, millis));

/**
 * Waits for a promise with a timeout. The operation itself continues after the timeout.
 *
 * @throws Error after the timeout
 */
export async function within<T>(millis: number, promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeOut = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(() => reject(new Error(`no response within ${millis} ms`)), millis);
  });
  try {
    return await Promise.race([promise, timeOut]);
  } finally {
    clearTimeout(timer);
  }
}
