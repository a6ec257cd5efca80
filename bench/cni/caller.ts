// Calls CNI plugins through the spawner, and reads their replies.

import { execFile, spawn } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { bundleFor } from '../../scripts/plugin/bundle.mjs';
import { compile } from '../../scripts/plugin/compile.mjs';
import { findQuickJs } from '../../scripts/plugin/quickjs.mjs';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { until } from '../../tests/support/until.ts';
import type { Call, Job, Plan, Program } from '../spawner/plan.ts';

/** The pool of every allocator. */
export const subnet = '10.244.0.0/16';

/** What calls plugins. */
export interface Caller {
  /** A new, empty directory. */
  directory(): string;
  /** Copies a plugin, so that all of them are loaded from the same file system. */
  install(plugin: string): string;
  /** The plugin with a network that has this `ipam` section. Its default name is `pods`. */
  program(path: string, ipam: object, name?: string): Program;
  run(job: Job): Promise<readonly Call[]>;
}

/** Compiles the spawner. All files are in memory. */
export async function createCaller(cleanup: Cleanup): Promise<Caller> {
  const base = mkdtempSync('/dev/shm/hedgerow-');
  cleanup.add(base, () => rmSync(base, { recursive: true }));
  const [spawner, bundle] = [join(base, 'spawner'), join(base, 'spawner.js')];
  const entry = fileURLToPath(new URL('../spawner/entry.ts', import.meta.url));
  await bundleFor('quickjs', entry, bundle);
  await compile(await findQuickJs(), bundle, spawner);
  const netns = await createNamespace(cleanup);
  const outputs = join(base, 'outputs');
  mkdirSync(outputs);
  const directory = (): string => mkdtempSync(join(base, 'd'));
  return {
    directory,
    install(plugin) {
      const copy = join(directory(), basename(plugin));
      copyFileSync(plugin, copy);
      return copy;
    },
    program(path, ipam, name = 'pods') {
      const input = join(directory(), 'network.json');
      writeFileSync(input, JSON.stringify({ cniVersion: '1.0.0', name, ipam }));
      return { path, input };
    },
    async run(job) {
      const plan: Plan = { ...job, netns, outputs };
      // After a fork, QuickJS closes every possible file descriptor, one by one. A burst needs one for each call.
      const command = `ulimit -n ${job.kind === 'burst' ? 1024 : 64} && exec "$0"`;
      const options = { env: { PLAN: JSON.stringify(plan) }, maxBuffer: 1 << 28 };
      const { stdout } = await promisify(execFile)('/bin/sh', ['-c', command, spawner], options);
      return stdout.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
    },
  };
}

/** The address that an ADD returned, if it succeeded. */
export function addressOf({ status, output }: Call): string | undefined {
  return status === 0 ? JSON.parse(output).ips?.[0]?.address : undefined;
}

/** An ADD has to return an address. */
export function hasSucceeded(call: Call): boolean {
  return call.verb === 'ADD' ? addressOf(call) !== undefined : call.status === 0;
}

/** The calls, if all of them succeeded. */
export function mustSucceed(label: string, calls: readonly Call[]): readonly Call[] {
  const failed = calls.find((call) => !hasSucceeded(call));
  if (failed !== undefined) throw new Error(`${label}: a call failed: ${JSON.stringify(failed)}`);
  return calls;
}

/** One network namespace stands for all containers, so that no agent finds their addresses leaked. */
async function createNamespace(cleanup: Cleanup): Promise<string> {
  const user = process.getuid?.() === 0 ? [] : ['--user'];
  const holder = spawn('unshare', [...user, '--net', 'cat'], {
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  cleanup.add('the network namespace', () => holder.kill());
  const path = `/proc/${holder.pid}/ns/net`;
  const isNew = (): boolean => readlinkSync(path) !== readlinkSync('/proc/self/ns/net');
  await until('unshare has created a network namespace', isNew, 10_000);
  return path;
}
