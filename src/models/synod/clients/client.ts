import { Component } from 'capcheck/unstable/parts';
import type { Client, Completion, Host, PlannedOperation, Task } from 'capcheck/unstable/simulation';
import type { Decide, DecideReply, SynodMessage } from '../servers/messages.ts';

/** The client's timeout, which is long enough for all of a proposer's attempts. */
const REQUEST_TIMEOUT_MICROS = 40_000;
const FINAL_ATTEMPTS = 5;

/** Uses each decree as a write-once register. Contacts only its local server. */
export class SynodClient extends Component<{ host: Host<SynodMessage>; home: string }> implements Client {
  *perform({ f, value: argument, phase }: PlannedOperation): Task<Completion> {
    const [decree, value] = argument as readonly [string, number | null];
    const decide: Decide = { kind: 'decide', decree, value };
    const attempts = phase === 'final' ? FINAL_ATTEMPTS : 1;
    let reply: DecideReply | undefined = undefined;
    for (let attempt = 0; attempt < attempts && (reply === undefined || 'refused' in reply); attempt++)
      reply = yield* this.host.call(this.home, decide, REQUEST_TIMEOUT_MICROS);
    if (f === 'read') return completeRead(argument, decree, reply);
    if (reply === undefined) return { type: 'info', value: argument, error: 'timeout' };
    // A late copy of the request may still get the value decided.
    if ('refused' in reply) return { type: 'info', value: argument, error: reply.refused };
    if (reply.decided === value) return { type: 'ok', value: argument };
    return { type: 'fail', value: argument, error: 'another value is decided' };
  }
}

function completeRead(argument: unknown, decree: string, reply: DecideReply | undefined): Completion {
  if (reply === undefined) return { type: 'fail', value: argument, error: 'timeout' };
  if ('refused' in reply) return { type: 'fail', value: argument, error: reply.refused };
  return { type: 'ok', value: [decree, reply.decided] };
}
