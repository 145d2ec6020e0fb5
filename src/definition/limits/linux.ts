import { type Limit, unsupported } from './limit.ts';

/** The supervisor reports these by name, with `report_limit`. */
export const LINUX_LIMITS: Readonly<Record<string, Limit>> = {
  pseudoterminal: unsupported('a pseudoterminal'),
  sigstop: unsupported('the signal SIGSTOP'),
  'timer-create': unsupported('the system call timer_create'),
  'mq-open': unsupported('the system call mq_open'),
  ptrace: unsupported('the system call ptrace'),
  sigqueue: unsupported('the function sigqueue'),
};
