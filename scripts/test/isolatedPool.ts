/**
 * Runs each test file in PID and mount namespaces of its own. An agent holds every address of its space that is live in any network
 * namespace that it can see, so it must not see the containers of other test files. All processes of a file end with it.
 */
import { spawnSync } from 'node:child_process';
import { ForksPoolWorker, type PoolRunnerInitializer } from 'vitest/node';

/**
 * Process 1, which stays to collect orphans. The worker gets the id that this process has outside, where the kernel allows that,
 * because tests name files in shared folders after their process id.
 */
const FIRST_PROCESS = `
set -e
read -r outside rest </proc/self/stat
mount -t proc proc /proc
mkdir -p /run/netns
mount -t tmpfs tmpfs /run/netns
{ echo $((outside - 1)) >/proc/sys/kernel/ns_last_pid; } 2>/dev/null || :
"$@"
exit
`;

const UNSHARE = ['--pid', '--mount', '--kill-child', 'sh', '-c', FIRST_PROCESS, 'vitest'];

class IsolatedWorker extends ForksPoolWorker {
  /** Vitest has no option for the program that it forks. It reads `process.execPath` before `start` returns. */
  override start(): Promise<void> {
    const { execPath } = process;
    this.execArgv = [...UNSHARE, execPath, ...this.execArgv];
    process.execPath = 'unshare';
    try {
      return super.start();
    } finally {
      process.execPath = execPath;
    }
  }
}

/** Vitest's own pool where namespaces cannot be made. No test can start a container there either. */
export function isolatedPool(): PoolRunnerInitializer | 'forks' {
  if (spawnSync('unshare', [...UNSHARE, 'true']).status !== 0) return 'forks';
  return { name: 'isolated', createPoolWorker: (options) => new IsolatedWorker(options) };
}
