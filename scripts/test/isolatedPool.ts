/**
 * Runs each test worker in namespaces of its own. An agent does not allocate an address that it sees in a container or on a network of
 * its host, so it must see neither the machine's containers nor those of other test files. All processes of a worker end with it.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import {
  ForksPoolWorker,
  type PoolOptions,
  type PoolRunnerInitializer,
  type WorkerRequest,
} from 'vitest/node';
import { root } from '../setup/paths.mjs';
import { log } from '../setup/progress.mjs';
import type { Admission } from './admission.ts';

/** `private` also hides the machine's interfaces, routes and ports. Tests that download something need `shared`. */
type Network = 'private' | 'shared';

/** The arguments of `unshare` before the command. An ordinary user needs a user namespace to create the others. */
function unshareArguments(network: Network): string[] {
  return [
    ...(process.getuid?.() === 0 ? [] : ['--map-current-user', '--keep-caps']),
    ...(network === 'private' ? ['--net'] : []),
    ...['--pid', '--mount', '--kill-child', 'sh', join(root, 'scripts/test/isolate.sh'), network],
  ];
}

class IsolatedWorker extends ForksPoolWorker {
  /** Vitest reuses a worker only if it has the name of its pool. */
  override readonly name = 'isolated';

  constructor(options: PoolOptions, network: Network) {
    super(options);
    this.execArgv = [...unshareArguments(network), process.execPath, ...this.execArgv];
  }

  /** Vitest has no option for the program that it forks. It reads `process.execPath` before `start` returns. */
  override start(): Promise<void> {
    const { execPath } = process;
    process.execPath = 'unshare';
    try {
      return super.start();
    } finally {
      process.execPath = execPath;
    }
  }
}

/** Runs one file, once that is admitted. It holds back the request to run, because vitest limits how long `start` may take. */
class QueuedWorker extends IsolatedWorker {
  readonly #admitted: Promise<void>;
  #leave = (): void => {};

  constructor(options: PoolOptions, network: Network, admission: Admission) {
    super(options, network);
    this.#admitted = new Promise((resolve) => {
      this.#leave = admission.enter(resolve);
    });
  }

  override send(message: WorkerRequest): void {
    if (message.type === 'stop') this.#leave();
    if (message.type === 'run') void this.#admitted.then(() => super.send(message));
    else super.send(message);
  }

  /** After a crash, vitest calls this without a request to stop. */
  override stop(): Promise<void> {
    this.#leave();
    return super.stop();
  }
}

/**
 * Falls back to the shared network, and then to vitest's own pool, where the machine allows no more. With `admission`, each file
 * needs a worker of its own.
 */
export function isolatedPool(
  network: Network,
  admission?: Admission,
): PoolRunnerInitializer | 'forks' {
  const trial = spawnSync('unshare', [...unshareArguments(network), 'true'], { encoding: 'utf8' });
  if (trial.status === 0) {
    return {
      name: 'isolated',
      createPoolWorker: (options) =>
        admission
          ? new QueuedWorker(options, network, admission)
          : new IsolatedWorker(options, network),
    };
  }
  if (network === 'shared') return 'forks';
  const reason = trial.error?.message ?? trial.stderr.trim();
  log(`cannot isolate the tests from this machine, whose addresses may disturb them: ${reason}`);
  return isolatedPool('shared', admission);
}
