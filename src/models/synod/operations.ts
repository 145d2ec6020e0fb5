import type { Vocabulary } from 'capcheck/checkers';

export const VOCABULARY: Vocabulary = {
  operations: {
    read: { access: 'read' },
    write: { access: 'write', rejections: ['another value is decided'] },
  },
};
