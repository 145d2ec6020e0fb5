import type { LivePlan, LiveRun, LiveRunOptions } from './live-run.ts';
import type { LiveTest } from './live-test.ts';

/** Runs a plan against real processes. Every failure is reported in `ending`. */
export function runLive(_test: LiveTest, _plan: LivePlan, _options: LiveRunOptions): Promise<LiveRun> {
  return Promise.reject(new Error('live runs of test files are not available yet'));
}
