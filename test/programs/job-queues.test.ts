import { execFileSync } from 'node:child_process';
import { expect, test, type TestContext } from 'vitest';
import { KNOWN_QUEUES } from '../../src/services/atomicity/queues/known-queues.ts';
import { copyProject } from '../helpers/courses.ts';
import { requireTools } from '../helpers/programs.ts';
import { expectQueueTwins, runOnQueue } from '../helpers/queue-twins.ts';
import { fullOnly, IS_FULL, IS_RELEASE, releaseOnly } from '../helpers/scale.ts';

/** asynq has a service of its own, in Go. */
const ALL = KNOWN_QUEUES.map(({ name }) => name).filter((name) => name !== 'asynq');

async function expectRepeatedMail(context: TestContext, env: NodeJS.ProcessEnv): Promise<string> {
  const output = await runOnQueue(context, 'mails', env);
  expect(output).toMatch(/remind \+ remind: extra row in jobs:.*exit 1$/s);
  return output;
}

test.for(IS_FULL ? ALL : ['bull', 'graphile-worker'])(
  'a race in a job of %s is found, and its twin holds',
  (QUEUE, context) => expectQueueTwins(context, { QUEUE }),
);

test.for(IS_RELEASE ? ALL : ['bee-queue'])('a repeated or lost job of %s is found', async (QUEUE, context) => {
  const output = await expectRepeatedMail(context, { QUEUE });
  expect(output).toContain('welcome + welcome');
  // ioredis sends a lost command again.
  if (!QUEUE.startsWith('bull')) expect(output).toContain('remind interrupted: partial write in jobs:');
});

test.for([...fullOnly(['bullmq']), ...releaseOnly(['pg-boss', 'rq'])])(
  '%s is recognized under another prefix',
  async (QUEUE, context) => {
    expect(await runOnQueue(context, 'correct', { QUEUE, QUEUE_PREFIX: 'shop' })).toMatch(/exit 0$/);
  },
);

test.for([...fullOnly(['dramatiq']), ...releaseOnly(['huey'])])(
  'the printed declaration of %s can be pasted',
  async (QUEUE, context) => {
    // Dramatiq's acknowledgements disturb the correct twin only with some seeds.
    const output = await runOnQueue(context, QUEUE === 'dramatiq' ? 'buggy' : 'correct', { QUEUE });
    expect(output).toMatch(/looks like a job queue.*exit [12]$/s);
    const env = { QUEUE, DECLARED: /queues: \[.*/.exec(output)![0] };
    await expectQueueTwins(context, env);
    // Huey pickles the due time into the payload, so the payload never repeats.
    const accept = "accept: [{ table: 'jobs:huey', column: 'member', reason: 'binary' }]";
    await expectRepeatedMail(context, { QUEUE, DECLARED: `${env.DECLARED}, ${accept}` });
  },
);

test.for(fullOnly(['asynq']))('a race in a task of %s is found, and its twin holds', async (queue, context) => {
  requireTools(context, 'go');
  const { cli, cwd } = copyProject(`test/fixtures/services/queues/${queue}`);
  execFileSync('go', ['build', '-mod=mod', '-buildvcs=false'], { cwd });
  expect(await cli('run --variant correct')).toMatchObject({ code: 0 });
  expect(await cli('run --variant buggy')).toMatchObject({
    code: 1,
    out: expect.stringContaining('lost update in visits'),
  });
});

test('a declaration that matches nothing makes the verdict unknown', async (context) => {
  const env = { QUEUE: 'bull', DECLARED: "queues: [{ name: 'bull', prefix: 'bull:tusks:' }]" };
  expect(await runOnQueue(context, 'correct', env)).toMatch(/bull of "queues" matched no call.*exit 2$/s);
});
