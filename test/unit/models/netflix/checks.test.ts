import { expect, test } from 'vitest';
import { fallbacksEnd } from '../../../../src/models/netflix/checks/fallbacks-end.ts';
import { REGISTRY_RECOVERY } from '../../../../src/models/netflix/checks/registry-recovery.ts';
import { validAnswers } from '../../../../src/models/netflix/checks/valid-answers.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

const VALID_ANSWERS = validAnswers({ pageLength: 2 });
const FALLBACKS_END = fallbacksEnd({ fillMicros: 10_000, maxAgeMicros: 100_000, maxFallbackPages: 1 });
const PLAYING = { node: 'east', encoding: '4k', plan: 7, isDegraded: false };
const FALLBACK = { encoding: 'sd', isDegraded: true };
const PERSONAL = { node: 'east', server: 'east-profiles', isDegraded: false };
const POPULAR = { node: 'east', server: null, isDegraded: true };

/** A device in the east has set the record of ada to version 7. */
function start(): Recording {
  const names = ['east', 'east-profiles', 'west'];
  const servers = names.map((name) => ({ name, region: name.slice(0, 4), votes: true }));
  return new Recording(names, ['east'], servers).perform(0, 'set-user', { user: 'ada', version: 7 });
}

function play(recording: Recording, extra: object = {}, title = 'dark'): Recording {
  const value = { profile: 'ada', title, view: title };
  return recording.perform(0, 'play', value, value, { ...PLAYING, ...extra }).wait(20);
}

function browse(recording: Recording, titles: readonly string[], extra: object): Recording {
  return recording.perform(0, 'browse', { profile: 'ada' }, { profile: 'ada', titles }, { ...extra });
}

test.each([
  [{}, 'holds'],
  [FALLBACK, 'holds'],
  [{ encoding: '720p' }, 'violated wrong-encoding'],
  [{ plan: 8 }, 'violated phantom-version'],
  [{ plan: null }, 'violated mislabelled-fallback'],
])('valid-answers: a playback with %j: %s', (extra, summary) => {
  expect(summaryOf(VALID_ANSWERS.check(play(start(), extra).history()))).toBe(summary);
});

test.each([
  [['roma', 'dark'], PERSONAL, 'holds'],
  [['crown'], POPULAR, 'holds'],
  [[], POPULAR, 'violated wrong-page'],
  [['dark', 'roma'], PERSONAL, 'violated wrong-page'],
  [['roma', 'crown'], PERSONAL, 'violated wrong-page'],
  [['roma', 'dark'], { ...PERSONAL, node: 'west' }, 'violated mislabelled-fallback'],
])('valid-answers: after dark and roma, a final page %j with %j: %s', (titles, extra, summary) => {
  const activity = { profile: 'ada', views: ['dark', 'roma'] };
  const recording = play(play(start()), { encoding: '1080p' }, 'roma').heal().final();
  recording.perform(0, 'activity', { profile: 'ada' }, activity, { node: 'east-profiles' });
  expect(summaryOf(VALID_ANSWERS.check(browse(recording, titles, extra).history()))).toBe(summary);
});

test.each([
  [FALLBACK, {}, 'holds'],
  [{ plan: 0 }, {}, 'holds'],
  [FALLBACK, FALLBACK, 'violated lasting-fallback'],
  [{ plan: 0 }, { plan: 0 }, 'violated outdated-plan'],
  [{ node: 'west' }, { node: 'west' }, 'violated lasting-evacuation'],
])('fallbacks-end: final playbacks with %j and %j: %s', (first, second, summary) => {
  const recording = play(play(start().heal().wait(200).final(), first), second);
  expect(summaryOf(FALLBACKS_END.check(recording.history()))).toBe(summary);
});

test.each([
  ['east', 'holds'],
  ['west', 'violated lasting-evacuation'],
])('fallbacks-end: a device stays away from the east after %s was misconfigured: %s', (target, summary) => {
  const recording = start()
    .start('bad-configuration', 1, { targets: [target] })
    .heal()
    .final();
  play(play(recording, { node: 'west' }), { node: 'west' });
  expect(summaryOf(FALLBACKS_END.check(recording.history()))).toBe(summary);
});

test.each([
  [30_000, undefined, 'vacuous'],
  [20_000, ['east'], 'vacuous'],
  [20_000, undefined, 'violated lasting-fallback'],
])(
  'fallbacks-end: fallbacks 21 ms apart, with a fill time of %d µs and the core %j: %s',
  (fillMicros, core, summary) => {
    const { check } = fallbacksEnd({ fillMicros, maxAgeMicros: 100_000, maxFallbackPages: 1 });
    const recording = play(play(start().heal(core).final(), FALLBACK), FALLBACK);
    expect(summaryOf(check(recording.history()))).toBe(summary);
  },
);

test('fallbacks-end: a gateway may serve the allowed number of fallback pages', () => {
  expect(summaryOf(FALLBACKS_END.check(browse(start().heal().final(), [], POPULAR).history()))).toBe('vacuous');
});

test('fallbacks-end: a gateway personalizes some of its final pages', () => {
  const summary = (second: object): string =>
    summaryOf(FALLBACKS_END.check(browse(browse(start().heal().final(), [], POPULAR), [], second).history()));
  expect(summary(PERSONAL)).toBe('vacuous');
  expect(summary(POPULAR)).toBe('violated lasting-fallback');
});

test.each([
  [[], 'holds'],
  [['east-profiles'], 'violated expired-instance'],
])('a registry with the expired leases %j after the recovery: %s', (expired, summary) => {
  const history = start().heal().observe('east', 'registry', { expired }).history();
  expect(summaryOf(REGISTRY_RECOVERY.check(history))).toBe(summary);
});

test.each([
  [['east'], 'holds'],
  [['east', 'east-profiles'], 'violated expired-instance'],
])('an expired lease of east-profiles, if only %j healed: %s', (core, summary) => {
  const history = start()
    .heal(core)
    .observe('east', 'registry', { expired: ['east-profiles'] })
    .history();
  expect(summaryOf(REGISTRY_RECOVERY.check(history))).toBe(summary);
});

test('valid-answers: a final page may have an outdated order if only a core healed', () => {
  const recording = play(play(start()), { encoding: '1080p' }, 'roma').heal(['east', 'east-profiles']).final();
  const activity = { profile: 'ada', views: ['dark', 'roma'] };
  recording.perform(0, 'activity', { profile: 'ada' }, activity, { node: 'east-profiles' });
  expect(summaryOf(VALID_ANSWERS.check(browse(recording, ['dark', 'roma'], PERSONAL).history()))).toBe('holds');
});
