// A runner can block for a minute while a service boots, under any command. The command's entry point shows why.
import { channel } from 'node:diagnostics_channel';

const steps = channel('capcheck:slow-step');

/** @param step a phrase such as `starting db` */
export function reportSlowStep(step: string, elapsedMillis: number): void {
  steps.publish(`${step} (${Math.round(elapsedMillis / 1000)} s)`);
}

/** The listener gets a line for each report in this thread. */
export function onSlowStep(listener: (line: string) => void): void {
  steps.subscribe((line) => listener(line as string));
}
