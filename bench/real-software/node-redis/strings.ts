import { defineTest, defineWorkload, library, redis } from 'capcheck';

const GREETINGS = ['Good morning', 'Grüß Gott', 'Доброе утро', 'おはよう'];

export default defineTest({
  nodes: { redis: redis(), app: library('./texts.js', { count: 2 }) },
  workload: defineWorkload({ setAndGet: ({ id, random }) => ({ key: `text-${id}`, text: random.pick(GREETINGS) }) }),
  guarantees: ({ invariant }) => [
    invariant('a text is read as it was written', ({ ok }) =>
      ok('setAndGet').every(({ input, output }) => output === input.text),
    ),
  ],
});
