import type { Limit } from './limit.ts';

export const STORE_LIMITS: Readonly<Record<string, Limit>> = {};
