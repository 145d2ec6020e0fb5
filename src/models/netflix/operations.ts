import { type Fields, found, listText, phrase, type Vocabulary } from 'capcheck/unstable/checkers';
import { BACKLOG } from 'capcheck/unstable/parts';

export const VOCABULARY: Vocabulary = {
  units: { at: 'timestamp', freshUntil: 'timestamp' },
  operations: {
    browse: {
      access: 'read',
      describe: ({ profile }: Fields) => phrase`request for the home page of ${profile}`,
      describeResult: ({ titles }: { titles: readonly string[] }) =>
        titles.length === 0 ? 'no titles' : listText(titles.map((title) => `"${title}"`)),
      keyFields: ['profile'],
    },
    play: {
      access: 'write',
      describe: ({ profile, title, view }: Fields) => phrase`view ${view} of "${title}" by ${profile}`,
      keyFields: ['profile'],
    },
    activity: {
      access: 'read',
      requires: 'dependency',
      describe: ({ profile }: Fields) => phrase`read of the viewing history of ${profile}`,
      describeResult: ({ views }: Fields) => found(views),
      keyFields: ['profile'],
    },
    'get-user': {
      access: 'read',
      requires: 'dependency',
      describe: ({ user }: Fields) => phrase`read of user ${user}`,
      describeResult: ({ version }: Fields) => phrase`version ${version}`,
      keyFields: ['user'],
    },
    'set-user': {
      access: 'write',
      requires: 'dependency',
      describe: ({ user, version }: Fields) => phrase`update of user ${user} to version ${version}`,
      keyFields: ['user'],
    },
  },
  observations: {
    backlog: BACKLOG,
    'dependency-call': { describe: describeCall },
    registry: {
      describe: ({ expired }: { expired: readonly string[] }) =>
        `has expired leases for ${listText(expired) || 'no instance'}`,
    },
  },
};

function describeCall({ dependency, call, what }: Fields): string {
  const name = phrase`call ${call} to ${dependency}`;
  if (what === 'rejected') return `rejects ${name}`;
  if (what === 'sent') return `sends ${name}`;
  return `gets ${what === 'answered' ? 'an' : 'no'} answer to ${name}`;
}
