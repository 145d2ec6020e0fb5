// The usual names and words with which logs and tables say how a call ended.
import { memoized } from '../../support/memoized.ts';
import { errorName } from '../error-names.ts';
import type { Outcome } from '../history.ts';
import { stringifyJson } from '../json/exact-json.ts';

/** A bare `error` is `info`, like any error that is not known to be definite. */
const WORDS: Readonly<Record<Outcome, string>> = {
  ok: 'ok okay success successful succeeded done complete completed committed applied acked acknowledged pass passed',
  fail: 'fail failed failure ko aborted rolledback rollback rejected refused denied declined conflict',
  info: 'info unknown timeout timedout deadlineexceeded indeterminate ambiguous maybe error err exception crashed',
};

const OUTCOME_OF_WORD: ReadonlyMap<string, Outcome> = new Map(
  Object.entries(WORDS).flatMap(([outcome, words]) => words.split(' ').map((word) => [word, outcome as Outcome])),
);

const REMEMBERED = 1_024;
const MAX_WORD_LENGTH = 20;
const outcomeOfText = memoized((text: string) => OUTCOME_OF_WORD.get(errorName(text)), REMEMBERED);

/** Undefined for anything but a usual word, in any case. */
export function outcomeOfWord(word: unknown): Outcome | undefined {
  return typeof word === 'string' && word.length <= MAX_WORD_LENGTH ? outcomeOfText(word) : undefined;
}

/** What a field says by its name: how the call ended, whether it succeeded, or whether it failed. */
export type OutcomeField = 'status' | 'success' | 'failure';

export const outcomeFieldNamed: (name: string) => OutcomeField | undefined = memoized((name: string) => {
  const plain = errorName(name);
  if (/^(?:outcome|state|(?:http|op|response|result)?status(?:code)?|responsecode)$/.test(plain)) return 'status';
  if (/^(?:is|was)?(?:ok|success|successful|succeeded)$/.test(plain)) return 'success';
  return /^(?:is|has)?fail(?:ed|ure)$/.test(plain) ? 'failure' : undefined;
}, REMEMBERED);

/** Undefined if the content is not a usual one. A status of 0 or 1 isn't, since programs and people differ on it. */
export function outcomeIn(field: OutcomeField, content: unknown): Outcome | undefined {
  // A call without a status may not have ended.
  if (content === null) return field === 'failure' ? 'ok' : 'info';
  const text = typeof content === 'string' ? content : stringifyJson(content);
  const isYes = /^(?:true|t|yes|y)$/i.test(text) || (text === '1' && field !== 'status');
  const isNo = /^(?:false|f|no|n)$/i.test(text) || (text === '0' && field !== 'status');
  if (isYes || isNo) return isYes === (field === 'failure') ? 'fail' : 'ok';
  // In HTTP, a request that timed out or met a server's error may still have taken effect.
  if (/^[245]\d\d$/.test(text)) return text < '300' ? 'ok' : text < '500' && !/408|499/.test(text) ? 'fail' : 'info';
  return outcomeOfWord(content);
}
