/**
 * Connects to Docker without starting it. After `systemctl stop docker`, systemd still listens on Docker's socket, and
 * any new connection starts the daemon again. That includes a connection made while the daemon shuts down.
 */
import { existsSync, realpathSync } from 'node:fs';
import { Agent, type ClientRequestArgs } from 'node:http';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { textOrEmpty } from '../../support/files.ts';
import { runProgram } from '../../support/programs.ts';
import { defaultEngineSocket } from './defaults.ts';

/** Concurrent connections share one call of `systemctl`. */
let pendingUnitStates: Promise<string> | undefined;

/** Resolves to true if a connection to this socket would make systemd start Docker. */
export async function wouldStartDocker(socket: string = defaultEngineSocket): Promise<boolean> {
  if (!isManagedBySystemd(socket)) return false;
  const [listener = '', daemon = ''] = await sharedUnitStates();
  if (['inactive', 'failed'].includes(listener)) return false;
  if (['active', 'activating', 'reloading'].includes(daemon)) return false;
  // The process decides if systemd gave no answer, or if the user runs the daemon by hand.
  return daemon === 'deactivating' || !hasDaemonProcess();
}

/** Asks systemd whether Docker is starting. Docker answers its API only after it has restarted its containers. */
export async function daemonState(socket: string): Promise<'starting' | 'running' | 'unknown'> {
  if (!isManagedBySystemd(socket)) return 'unknown';
  const [, daemon] = await sharedUnitStates();
  if (daemon === 'activating') return 'starting';
  return daemon === 'active' ? 'running' : 'unknown';
}

/** Resolves when no earlier request to Docker still waits for systemd's answer. */
export async function waitForUnitStates(): Promise<void> {
  await pendingUnitStates;
}

function isManagedBySystemd(socket: string): boolean {
  return existsSync('/run/systemd/system') && isDefaultEngine(socket);
}

/** Returns the states of Docker's socket and of its service. */
async function sharedUnitStates(): Promise<readonly string[]> {
  pendingUnitStates ??= unitStates().finally(() => {
    pendingUnitStates = undefined;
  });
  return (await pendingUnitStates).split('\n');
}

async function unitStates(): Promise<string> {
  const args = ['is-active', 'docker.socket', 'docker.service'];
  return (await runProgram('systemctl', args, { timeout: 10_000 })).stdout;
}

function isDefaultEngine(socket: string): boolean {
  try {
    return realpathSync(socket) === defaultEngineSocket;
  } catch {
    // A missing socket starts nothing.
    return false;
  }
}

function hasDaemonProcess(): boolean {
  return textOrEmpty(`/proc/${Number(textOrEmpty('/run/docker.pid'))}/comm`).startsWith('dockerd');
}

class EngineAgent extends Agent {
  override createConnection(
    { socketPath = '' }: ClientRequestArgs,
    done: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    connectUnlessStopped(socketPath).then(
      (socket) => done(null, socket),
      (error: Error) => done(error, undefined as never),
    );
  }
}

async function connectUnlessStopped(socket: string): Promise<Duplex> {
  if (await wouldStartDocker(socket)) throw new Error('Docker is stopped');
  return connect(socket);
}

/** Every request to Docker uses this agent. It keeps connections open, so that neither a poll nor the parallel requests of `findCaller` ask systemd again. */
export const engineAgent: Agent = new EngineAgent({ keepAlive: true, maxFreeSockets: 12 });
