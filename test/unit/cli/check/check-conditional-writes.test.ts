import { describe } from 'vitest';
import type { OperationRecord } from '../../../../src/history/read.ts';
import { calls, concurrently } from '../../../helpers/calls.ts';
import { type Case, HOLDS, testCases, VIOLATED } from '../../../helpers/check-cases.ts';

describe('conditional writes', () => {
  const lostUpdate = (a: string, b: string, c: string): OperationRecord[] => [
    ...calls(`write [0,'a'] → [${a},'a']`),
    ...concurrently(`1: write [${a},'b'] → [${b},'b']`, `2: write [${a},'c'] → [${c},'c']`),
  ];
  const refusedCreation = calls("2: cas [null,'b'] fails 412", 'read', "1: cas [null,'a']", "read → 'a'");
  const objects = '--spec object-store --rejection 412=mismatch,404=absent';
  const created = "write [0,'a'] → ['e1','a']";
  testCases([
    [
      'an initial object is said to be absent',
      `${objects} --initial ["e0","z"]`,
      calls('read fails 404', "write ['e0','a'] → ['e1','a']"),
      VIOLATED,
      'impossible-rejection',
    ],
    [
      'a write without a condition has no mismatch',
      objects,
      calls(created, "write [null,'b'] fails 412", "read → ['e1','a']"),
      HOLDS,
      'write failed with "412"',
    ],
    [
      'a hint shows the initial state as a result',
      '--spec versioned-register',
      calls("read → [3,'a']"),
      VIOLATED,
      'if the initial state is not [0,null]',
    ],
    [
      'two writes replace one revision',
      '--spec versioned-register',
      lostUpdate('7', '12', '13'),
      VIOLATED,
      'write [7,"c"]',
    ],
    [
      'two writes replace one ETag',
      '--spec object-store',
      lostUpdate("'z'", "'y'", "'x'"),
      VIOLATED,
      'write ["z","c"]',
    ],
    [
      'a write that timed out does not excuse that',
      '--spec object-store',
      [...calls("9: write [null,'t'] times out"), ...lostUpdate("'z'", "'y'", "'x'")],
      VIOLATED,
      'write ["z",',
    ],
    [
      'a read shows the ETag of a write that timed out',
      objects,
      calls("9: write [0,'t'] times out", "read → ['e5','t']", "write ['e5','u'] → ['e2','u']"),
      HOLDS,
      'holds',
    ],
    ['an object is created twice', objects, calls(created, "write [0,'b'] → ['e2','b']"), VIOLATED, 'write [0,"b"]'],
    [
      'a delete with an old ETag',
      objects,
      calls(created, "write [null,'b'] → ['e2','b']", "delete 'e1'"),
      VIOLATED,
      'delete "e1"',
    ],
    [
      'a delete with the right ETag is refused',
      objects,
      calls(created, "delete 'e1' fails {'status':412}"),
      VIOLATED,
      'impossible-rejection',
    ],
    [
      'correct refusals',
      objects,
      calls(created, "write [0,'b'] fails 412", "delete 'e9' fails 412", "delete 'e1'", 'read fails 404'),
      HOLDS,
      '3 rejections',
    ],
    [
      'another value keeps the ETag',
      objects,
      calls(created, "write [null,'b'] → ['e1','b']"),
      VIOLATED,
      'write [null,"b"]',
    ],
    [
      'a revision comes back after a delete',
      '--spec versioned-register',
      calls("write [0,'a'] → [7,'a']", 'delete 7', "write [0,'b'] → [7,'b']"),
      VIOLATED,
      'the state can only be [0,null]',
    ],
    [
      'a delete with the right revision is refused',
      '--spec versioned-register --rejection 412=mismatch',
      calls("write [0,'a'] → [7,'a']", 'delete 7 fails 412'),
      VIOLATED,
      'impossible-rejection',
    ],
    [
      'create-if-absent of an absent key is refused',
      '--spec cas-register --rejection 412=mismatch',
      refusedCreation,
      VIOLATED,
      'use the condition absent-or-mismatch',
    ],
    [
      'the store may refuse every cas of an absent key',
      '--spec cas-register --rejection 412=absent-or-mismatch',
      refusedCreation,
      HOLDS,
      '1 rejection',
    ],
    [
      'an absent key is said to exist',
      '--spec cas-register --rejection 412=present',
      refusedCreation,
      VIOLATED,
      'means that the key existed',
    ],
    [
      'a put returns a version with a gap',
      '--spec versioned-key-value',
      calls("put-if-version [0,'a'] → 7"),
      VIOLATED,
      'use the versioned-register spec',
    ],
    [
      'states are shown as results',
      '--spec versioned-register',
      calls("write [null,'a'] → [1,'a']", "write [null,'b'] → [2,'b']", "read → [1,'a']"),
      VIOLATED,
      /initially the state is \[0,null\]\n.*the state is \[1,"a"\]\n/,
    ],
  ]);
});

describe('errors', () => {
  const missing = (error: unknown): OperationRecord[] =>
    calls('write 4', '1: read fails 0', 'read → 4').map((one) => (one.type === 'fail' ? { ...one, error } : one));
  const matches = (selector: string, error: unknown): Case => [
    `${selector} matches ${JSON.stringify(error)}`,
    `--spec register --rejection ${selector}=absent`,
    missing(error),
    VIOLATED,
    'impossible-rejection',
  ];
  testCases([
    matches('NoSuchKey', { Code: 'NoSuchKey' }),
    matches('NoSuchKey', { Error: { Code: 'NoSuchKey' } }),
    matches('404', { status: 404 }),
    matches('404', { name: 'S3Error', $metadata: { httpStatusCode: 404 } }),
    matches('404', 'HTTP 404 Not Found'),
    matches('key-not-found', 'etcdserver: key not found'),
    matches('not-found', 'rpc error: code = NotFound desc = no such object'),
    matches('not-found', '5 NOT_FOUND: no such object'),
    matches('NoSuchKey', 'An error occurred (NoSuchKey) when calling the GetObject operation: gone'),
    matches('404', 'googleapi: Error 404: No such object'),
    matches('404', 'Request failed with status code 404'),
    matches('404', { errors: [{ code: 404 }] }),
    [
      'the end of a network error is not a name',
      '--spec register --rejection not-found=absent',
      missing('dial tcp: lookup db1: not found'),
      HOLDS,
      'was not checked',
    ],
    [
      'a queue is said to be empty',
      '--spec fifo-queue --rejection empty=empty',
      calls('enqueue 1', "dequeue fails {'code':'EMPTY'}", 'dequeue → 1'),
      VIOLATED,
      'the collection was empty',
    ],
    [
      'a detail is not a code',
      '--spec register --rejection 20=absent',
      missing('timeout: 20'),
      HOLDS,
      'was not checked',
    ],
    [
      'a warning lists the errors that occurred',
      '--spec register --rejection NotFound=absent',
      missing({ Code: 'NoSuchKey', status: 404 }),
      HOLDS,
      'Errors that were not checked: read failed with "NoSuchKey" / "404"',
    ],
  ]);
});
