import { type Fields, found, phrase, type Vocabulary } from 'capcheck/checkers';

/** The app can't delete a tweet that never got an id. */
export const UNKNOWN_TWEET = 'unknown tweet';

export const VOCABULARY: Vocabulary = {
  operations: {
    tweet: { access: 'write', describe: ({ text }: Fields) => phrase`tweet ${text}`, keyFields: ['user', 'text'] },
    'delete-tweet': {
      access: 'write',
      rejections: [UNKNOWN_TWEET],
      describe: ({ text }: Fields) => phrase`deletion of tweet ${text}`,
      keyFields: ['user', 'text'],
    },
    follow: {
      access: 'write',
      describe: ({ author }: Fields) => phrase`request to follow ${author}`,
      keyFields: ['user'],
    },
    unfollow: {
      access: 'write',
      describe: ({ author }: Fields) => phrase`request to unfollow ${author}`,
      keyFields: ['user'],
    },
    block: {
      access: 'write',
      describe: ({ author }: Fields) => phrase`request to block ${author}`,
      keyFields: ['user'],
    },
    timeline: {
      access: 'read',
      describe: ({ device }: Fields) => phrase`timeline read on device ${device}`,
      describeResult: ({ tweets }: { tweets: readonly (readonly unknown[])[] }) => found(tweets.map(([text]) => text)),
      keyFields: ['user'],
    },
  },
};
