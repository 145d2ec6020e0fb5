import type { Bug } from './bug.ts';

export const RINGPOP: readonly Bug[] = [
  {
    bug: 'the timer of a refuted suspicion ends a later one',
    file: 'ringpop/servers/swim.ts',
    right: ' || member.incarnation !== incarnation',
    wrong: '',
  },
  {
    bug: 'a node ignores the order to leave',
    file: 'ringpop/servers/server.ts',
    right: 'this.#swim.become(isMember);',
    wrong: '',
  },
  {
    bug: 'a failed probe raises no suspicion',
    file: 'ringpop/servers/swim.ts',
    right: "if (member?.status === 'alive') this.accuse(member);",
    wrong: '',
  },
  {
    bug: 'a suspect is never declared dead',
    file: 'ringpop/servers/swim.ts',
    right: "this.hear([{ ...member, status: 'faulty' }]);",
    wrong: '',
  },
  {
    bug: 'an outdated report replaces a newer one',
    file: 'ringpop/servers/router.ts',
    right: 'if (number < (this.#drivers.get(driver)?.number ?? 0)) return;',
    wrong: '',
  },
  {
    bug: 'a repeated end of a trip frees its driver again',
    file: 'ringpop/servers/trip-store.ts',
    right: " || known.status === 'ended'",
    wrong: '',
  },
  {
    bug: 'drivers that stopped reporting are offered forever',
    set: 'recovery',
    file: 'ringpop/servers/router.ts',
    right: ' && position.heardAt > since',
    wrong: '',
  },
];
