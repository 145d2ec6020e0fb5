import { realpathSync } from 'node:fs';
import { InternalError } from '../../../support/errors.ts';
import { packageFile } from '../../../support/package-files.ts';
import { maxStepMillis } from '../../../support/step-limit.ts';
import { temporaryEntries } from './real-paths.ts';
import { type Isolation, SupervisorSession } from './session.ts';

const FOR_PTRACE = 'in Docker, add --cap-add SYS_PTRACE --security-opt seccomp=unconfined';
const FOR_NAMESPACES =
  'in Docker, add --privileged; on Ubuntu, run sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0';

/** The reason why the supervisor cannot run on this machine; undefined if it can. Compiles it if necessary. */
export function whyNoSupervisor(): string | undefined {
  return whyNoShell(FOR_PTRACE);
}

/** Like `whyNoSupervisor`, for isolated sessions, which also need user namespaces. */
export function whyNoHosts(): string | undefined {
  const folder = realpathSync(packageFile('src'));
  const host = {
    name: 'probe',
    address: 0x0a000001,
    diskMebibytes: 1,
    folder,
    visible: temporaryEntries([folder]),
    stateFolders: [],
  };
  return whyNoShell(FOR_NAMESPACES, host);
}

function whyNoShell(advice: string, isolation?: Isolation): string | undefined {
  if (process.platform !== 'linux' || process.arch !== 'x64')
    return `the supervisor needs Linux on x86-64, and this is ${process.platform} on ${process.arch}`;
  // Validate the step time limit outside the `try`, so that a bad value isn't reported as an unavailable supervisor.
  maxStepMillis();
  let session: SupervisorSession | undefined;
  try {
    session = new SupervisorSession();
    if (isolation !== undefined) session.isolate(isolation);
    session.spawn(0, { argv: ['/bin/sh', '-c', 'echo ready'], cwd: '/', env: {} });
    let output = '';
    session.step(0, 0, { onOutput: (_, text) => (output += text), onReport: () => undefined });
    return output === 'ready\n' ? undefined : 'the supervisor is not available: it cannot run /bin/sh';
  } catch (error) {
    if (error instanceof InternalError) throw error;
    const { message } = error as Error;
    const isForbidden = /(Operation not permitted|Permission denied)$/.test(message);
    return `the supervisor is not available: ${message}${isForbidden ? ` (${advice})` : ''}`;
  } finally {
    session?.close();
  }
}
