// Counters, increasing values and leases, in the forms in which test suites record them.
import { expect, test } from 'vitest';
import { calls, concurrently, jsonLinesOf, timed } from '../../../helpers/calls.ts';
import { checkContent } from '../../../helpers/check-content.ts';

const MONOTONIC = '--workload monotonic';
const LEASE = '--workload leased-lock --ttl 5ms';
const generated = (...values: string[]) => calls(...values.map((value) => `generate → ${value}`));
const granted = (process: number, owner: string, token: number) =>
  `${process}: acquire → {'owner':'${owner}','token':${token}}`;

// Call n runs from 2n to 2n + 1 ms.
test.each([
  ['--workload pn-counter', calls('increment 5', 'decrement 2', 'decrement', 'read final → 2'), 0, 'holds'],
  ['--workload counter', calls('increment 5', 'decrement 2', 'read → 7'), 1, 'excess'],
  ['--workload counter', calls('decrement -2'), 254, 'record a signed amount as add'],
  ['--workload counter', calls('add-and-get 2'), 254, 'It is an operation of --spec counter.'],
  ['--spec counter --rename add-and-get=add', calls('add-and-get 2 → [2,7]', 'read → 2'), 254, 'as add-and-get'],
  ['--spec counter', calls('add 0.1', 'add 0.2', 'read → 0.3'), 254, 'whole cents'],
  ['--spec counter', calls('decrAndGet 2'), 254, '--rename decrAndGet=decrement-and-get'],
  ['--spec counter', calls('1: add-and-get 3 times out', 'read → 3', 'add-and-get 3 → [3,3]'), 1, 'impossible'],
  ['--spec counter', concurrently('add-and-get 1', '1: add-and-get 1'), 1, 'returned the same sum'],

  [MONOTONIC, generated("'9'", "'10'", "'18446744073709551614'", "'18446744073709551615'"), 0, 'holds'],
  [MONOTONIC, generated("'5-9'", "'5-10'", "'6-0'"), 0, 'holds'],
  [MONOTONIC, generated("'1.25'", "'1.5'", "'1.50'"), 1, 'duplicate-value'],
  [MONOTONIC, generated("'09'", "'0A'", "'10'"), 0, 'holds'],
  [MONOTONIC, generated("'9'", "'10'", "'ERR'"), 1, 'malformed-result: '],
  [MONOTONIC, generated("'id-9'", "'id-10'"), 254, 'strings of equal length'],
  [MONOTONIC, generated("{'#decimal':'9.02'}", "{'#decimal':'9.1'}"), 0, 'holds'],
  [MONOTONIC, calls("inc 'x' → {'x':1}", 'read → {}'), 1, 'returned null for key x'],
  [MONOTONIC, calls('generate → 5', "inc 'x' → {'x':1}", "read → {'x':1}", 'read → 5'), 0, 'holds'],
  [MONOTONIC, generated('[1,9]', '[1,10]', '[2,0]', '[1,11]'), 1, 'non-monotonic'],
  [MONOTONIC, calls('read', 'generate → 4', 'read → 4', 'read → 4'), 0, 'holds'],
  [MONOTONIC, calls('generate → 4', 'read'), 1, 'non-monotonic'],
  [MONOTONIC, calls('generate @a → 4', 'generate @b → 1', 'generate @b → 2'), 0, 'holds'],
  [MONOTONIC, concurrently('generate → 2', '1: generate → 1'), 2, 'vacuous'],
  [MONOTONIC, concurrently("read → {'x':1,'y':0}", "1: read → {'x':0,'y':1}"), 1, 'monotonic-cycle'],

  [LEASE, calls('acquire', 'release', 'renew'), 1, 'lost-lease-renewed'],
  [LEASE, calls("acquire 'a' → '7'", "renew 'a' → 1", "release 'a'", "1: acquire 'b' → '10'"), 0, '2 tokens'],
  [LEASE, calls("acquire 'door' → 1", "1: acquire 'door' → 2"), 2, 'If the argument identifies the lock'],
  ['--workload lease --ttl 1s', calls('acquire', '1: release', '1: acquire'), 1, 'succeeded for a different owner'],
  [LEASE, calls('acquire', '1: acquire'), 1, 'double-grant'],
  [LEASE, calls('acquire', "1: acquire fails 'held'", '1: acquire'), 0, 'each process is a separate owner'],
  [LEASE, calls('acquire', 'acquire', '1: acquire'), 1, '--reentry keep'],
  [`${LEASE} --reentry keep`, calls('acquire', 'acquire', '1: acquire'), 0, 'holds'],
  [LEASE, calls('acquire 2', 'release 2', '1: acquire 1'), 0, 'holds'],
  [LEASE, calls('acquire', 'release', 'acquire'), 2, 'no two owners competed'],
  [LEASE, calls("acquire 'a' → 7", 'release 7'), 254, 'the owner, not its token'],
  [LEASE, calls("acquire {'owner':'a','ttl':1}"), 254, 'ttlMillis'],
  ['--workload lease --ttl 1s', calls(granted(0, 'a', 1), 'release times out', granted(1, 'b', 2)), 0, 'holds'],
  ['--workload lease --ttl 1s', calls(granted(0, 'a', 1), '7: release times out', granted(1, 'b', 2)), 0, 'holds'],
  ['--workload lock --ttl 0', calls(granted(0, 'a', 1), granted(1, 'b', 1)), 1, 'stale-token'],
  [LEASE, calls("acquire {'owner':'a','ttlMillis':500} → 'a'", "1: acquire 'b'"), 1, 'double-grant'],
  [LEASE, calls("acquire {'owner':2} → 2", "release {'owner':2} → 2", "1: acquire {'owner':1} → 1"), 0, 'holds'],
  [LEASE, calls("acquire 'a' → {'fence':8.5}"), 254, 'If "fence" holds it'],
  [LEASE, calls("acquire 'a'", "1: acquire 'b' → {'acquired':false}"), 254, 'is a refusal, record it as fail'],
  [LEASE, calls('acquire 2 → 2', 'release 2', '1: acquire 1 → 1'), 0, 'repeats its owner'],
  [LEASE, calls("acquire {'owner':'a'} → 'b'"), 254, 'does not match the argument'],
  [LEASE, calls("acquire 'a' → {'owner':'b'}"), 254, 'does not match the argument'],
  [LEASE, calls("acquire 'a' → {'owner':'a','fence':6}"), 254, 'If "fence" holds it, rename that field'],
  [LEASE, calls("acquire 'a'", "renew 'a' → {'header':{'revision':'6'}}"), 254, 'If "header" holds it'],
  [LEASE, calls("acquire 'a' → {'token':null,'tries':2}", "release 'a' → {'deleted':1}", "acquire 'b'"), 0, '"tries"'],
  [LEASE, calls("acquire 'a' → {'node':'n1'}", "release 'a'", "acquire 'b'"), 0, '"node" of a result is an annotation'],
  ['--workload leased-lock', calls('acquire'), 254, 'requires --ttl'],
])('%#: check %s', async (flags, records, code, text) => {
  const { out, err, ...result } = await checkContent('h.jsonl', jsonLinesOf(timed(records)), ...flags.split(' '));
  expect(out + err).toContain(text);
  expect(result).toEqual({ code });
});

test('leases need times', async () => {
  const { err } = await checkContent('h.jsonl', jsonLinesOf(calls('acquire', '1: acquire')), ...LEASE.split(' '));
  expect(err).toContain('the history has no times');
  const inMillis = calls('acquire', '1: acquire').map((entry, i) => ({ ...entry, time: 20 * i }));
  expect((await checkContent('h.jsonl', jsonLinesOf(inMillis), ...LEASE.split(' '))).out).toContain(
    'add --time-unit s',
  );
});
