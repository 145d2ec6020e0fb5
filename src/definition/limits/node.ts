import type { Limit } from './limit.ts';

export const NODE_LIMITS: Readonly<Record<string, Limit>> = {};
