// Starts an attacker, and waits for its report.

import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants, setPriority } from 'node:os';
import { fileURLToPath } from 'node:url';
import type { Cleanup } from '../support/cleanup.ts';
import { compileCache } from '../support/compileCache.ts';
import type { AttackConfig } from './attacks/attack.ts';

/** An attack under way. */
export interface RunningAttack {
  /** The number of attempts of each attack, at the end. Rejects if the attacker itself failed. */
  readonly struck: Promise<Readonly<Record<string, number>>>;
  stop(): void;
}

/**
 * A program that only computes, in the place that the attacker will have. Beside any busy program an ADD takes half as long again: that
 * is the machine, and no effect of an attack. Returns what ends it.
 */
export function startBusyLoop(cleanup: Cleanup): () => void {
  const child = spawn(process.execPath, ['-e', 'for (;;);'], { stdio: 'ignore' });
  if (child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW);
  const stop = (): void => void child.kill('SIGKILL');
  cleanup.add('busy neighbour', stop);
  return stop;
}

/** Runs the named attacks one after the other, for `seconds` each. */
export function startAttack(
  cleanup: Cleanup,
  names: readonly string[],
  seconds: number,
  config: AttackConfig,
): RunningAttack {
  const program = fileURLToPath(new URL('attacker.ts', import.meta.url));
  const args = ['--conditions=hedgerow-source', program, names.join(), `${seconds}`];
  const child = spawn(process.execPath, [...args, JSON.stringify(config)], {
    env: { ...process.env, ...compileCache },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  // The attacker stands for another machine, so it must not take CPU time from the agents.
  if (child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW);
  const stop = (): void => void child.kill('SIGKILL');
  cleanup.add(`attacker ${names.join()}`, stop);
  let stdout = '';
  let stderr = '';
  child.stdout.on('data', (chunk) => {
    stdout += chunk;
  });
  child.stderr.on('data', (chunk) => {
    stderr += chunk;
  });
  const struck = new Promise<Readonly<Record<string, number>>>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => {
      if (code === 0) resolve(JSON.parse(stdout));
      else if (signal !== null) resolve({});
      else reject(new Error(`the attacker failed: ${stderr}`));
    });
  });
  return { struck, stop };
}

/** An attacker that waits for its turns. */
export interface TurnAttacker {
  /** Attacks for `ms`, and resolves to the number of attempts. Rejects if the attacker ends. */
  strike(ms: number): Promise<number>;
  stop(): void;
}

/** Resolves once the attacker has loaded, so that its start is not part of a turn. */
export async function startTurnAttacker(
  cleanup: Cleanup,
  name: string,
  config: AttackConfig,
): Promise<TurnAttacker> {
  const child = fork(new URL('turnAttacker.ts', import.meta.url), [name, JSON.stringify(config)]);
  if (child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW);
  const stop = (): void => void child.kill('SIGKILL');
  cleanup.add(`attacker ${name}`, stop);
  const ended = new AbortController();
  child.once('exit', () => ended.abort(new Error(`the attacker ${name} has ended`)));
  const answer = async (): Promise<number> =>
    (await once(child, 'message', { signal: ended.signal }))[0];
  await answer();
  return {
    strike(ms) {
      child.send(ms);
      return answer();
    },
    stop,
  };
}
