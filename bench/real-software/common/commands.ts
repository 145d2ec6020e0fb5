// The counterpart of library() for programs that use serve.py or the Go package serve.
import { type ClientContext, command, http } from 'capcheck';

/** Two hosts that run a Python script, which can import `serve`. */
export function python(...args: string[]) {
  const PYTHONPATH = new URL('.', import.meta.url).pathname;
  return command(['python', ...args], { count: 2, env: { PYTHONPATH } });
}

/** A client function that sends its operation to a random host of the role `app`. */
export function call<Output>({ pick }: ClientContext<'app'>, name: string) {
  return (input: unknown) => http.post<Output>(`http://${pick('app')}:8000/${name}`, input);
}

/** A client with a `call` for each of these operations. */
export function calls<Name extends string>(...names: Name[]) {
  return (context: ClientContext<'app'>) =>
    Object.fromEntries(names.map((name) => [name, call(context, name)])) as Record<Name, ReturnType<typeof call>>;
}
