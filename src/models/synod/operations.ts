import type { Vocabulary } from 'capcheck/unstable/checkers';

export const VOCABULARY: Vocabulary = {
  operations: {
    read: { access: 'read' },
    write: { access: 'write', rejections: ['another value is decided'] },
  },
};
