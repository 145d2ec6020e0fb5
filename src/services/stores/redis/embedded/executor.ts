import type * as Library from 'js-redis-server/core';
import { hasValidArity } from './arity.ts';
import { bytesOf, type Call, type Corrections, type Policy } from './call.ts';
import { DATA_CORRECTIONS } from './data.ts';
import { FLOAT_CORRECTIONS } from './floats.ts';
import { SCAN_CORRECTIONS } from './scans.ts';
import { SESSION_CORRECTIONS } from './sessions.ts';
import { STREAM_CORRECTIONS } from './streams.ts';

const CORRECTIONS: Corrections = {
  ...DATA_CORRECTIONS,
  ...FLOAT_CORRECTIONS,
  ...SCAN_CORRECTIONS,
  ...SESSION_CORRECTIONS,
  ...STREAM_CORRECTIONS,
};

interface ExecutorOptions extends Pick<Call, 'refuse'> {
  readonly policies: readonly Policy[];
  readonly now: () => number;
}

/** The executor of js-redis-server, with corrections that apply to clients, transactions and scripts alike. */
export function correctedExecutor(
  library: typeof Library,
  { policies, now, refuse }: ExecutorOptions,
): Library.CommandExecutor {
  const executor = library.createRedisCommandExecutor({ policies });
  const parse = executor.plan.bind(executor);

  function execute(
    context: Library.RedisExecutionContext,
    name: string,
    args: readonly Buffer[],
  ): Library.CommandExecutionResult {
    const plan = parse(name, args);
    return plan.definition.execute(plan.args, context);
  }

  function executeCorrected(
    context: Library.RedisExecutionContext,
    name: string,
    args: readonly Buffer[],
  ): Library.CommandExecutionResult {
    const proceed: Call['proceed'] = (texts) => execute(context, name, texts?.map(bytesOf) ?? args);
    const correct = CORRECTIONS[name];
    if (correct === undefined) return proceed();
    const result = correct({
      library,
      context,
      name,
      proceed,
      refuse,
      nowMillis: now(),
      args: args.map((bytes) => bytes.toString('latin1')),
      run(other, ...texts) {
        const reply = execute(context, other, texts.map(bytesOf));
        if (reply instanceof library.RedisResult) return reply.value;
        throw new Error(`${other} did not complete at once`);
      },
    });
    return 'kind' in result && result.kind !== 'response-stream' ? library.RedisResult.create(result) : result;
  }

  // As in Redis, parse arguments when a command runs, not when it is queued. An invalid argument therefore doesn't
  // discard the transaction, and a TTL starts at EXEC.
  executor.plan = (rawName, rawArgs) => {
    const name = rawName.toString().toLowerCase();
    // Abort the run on an unknown command. Real Redis may support it, so an error reply could cause a failure that
    // isn't the service's fault.
    const definition = executor.getCommandDefinition(name) ?? refuse(`the command ${name.toUpperCase()}`);
    if (!hasValidArity(name, rawArgs)) throw new library.WrongNumberOfArgumentsError(name);
    return {
      definition: { ...definition, execute: (_, context) => executeCorrected(context, name, rawArgs) },
      args: undefined,
      flags: definition.flags,
      rawCommand: bytesOf(name),
      rawArgs,
      get keys() {
        try {
          return parse(name, rawArgs).keys;
        } catch {
          // js-redis-server can't parse these arguments, although our override accepts them. The first argument is the
          // key.
          return rawArgs.slice(0, 1);
        }
      },
    };
  };
  return executor;
}
