// The counterpart of library() for programs that use serve.py or the Go package serve.
import { type ClientContext, command, http } from 'capcheck';

/** Two hosts that run a Python script, which can import `serve`. */
export function python(...args: string[]) {
  const PYTHONPATH = new URL('.', import.meta.url).pathname;
  return command(['python', ...args], { count: 2, env: { PYTHONPATH } });
}

/** A client that sends each of these operations to a random host of the role `app`. */
export function calls<Name extends string>(...names: Name[]) {
  return ({ pick }: ClientContext<'app'>) => {
    const call = (name: Name) => (input: unknown) => http.post(`http://${pick('app')}:8000/${name}`, input);
    return Object.fromEntries(names.map((name) => [name, call(name)])) as Record<Name, ReturnType<typeof call>>;
  };
}
