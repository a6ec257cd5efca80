// One agent with many allocated addresses, and the probe in it.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { bookPool } from '../../packages/core/src/book/index.ts';
import { attach } from '../../packages/core/src/claims/allocation/attach.ts';
import { askForBlock, runPlace } from '../../packages/core/src/claims/index.ts';
import { nodeFiles, readBootId } from '../../packages/node-agent/src/containers/rundir/index.ts';
import { startAgent } from '../../tests/support/agentProcess.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { freePort } from '../../tests/support/freePort.ts';
import { createNode, type Programs } from '../../tests/support/testNode.ts';

/** The agent's CPU time in all threads, and that of its longest turn of the event loop. */
export interface Reading {
  readonly cpuMs: number;
  readonly turnMs: number;
}

export interface ProbedAgent {
  readonly allocated: number;
  /** What the agent used since the previous reading, or since its start. */
  read(): Promise<Reading>;
  /** The body of the answer of the local API, or of the metrics listener. */
  ask(path: string, body?: unknown): Promise<string>;
  /** Ends every second container without a DEL. */
  endHalf(): Promise<void>;
  skipMinute(): void;
}

const pool = { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' } as const;

/** Founds a cluster of one and fills it. The result starts the agent again, and resolves when it is ready. */
export async function prepareFilledAgent(
  cleanup: Cleanup,
  home: string,
  programs: Programs,
  allocated: number,
): Promise<() => Promise<ProbedAgent>> {
  const node = await createNode(cleanup, home, 'n');
  node.install(programs);
  await node.init(`default=${pool.prefix}`);
  const first = node.start();
  await first.untilReady();
  // Half of the containers share the namespace of this process, and half that of the child.
  const child = spawn('unshare', ['-Urn', 'sh', '-c', 'echo; exec cat']);
  cleanup.add('the namespace', () => void child.kill());
  await once(child.stdout, 'data');
  const names = Array.from({ length: allocated }, (_, at) => join(home, 'netns', `c${at}`));
  mkdirSync(join(home, 'netns'));
  for (const [at, name] of names.entries())
    symlinkSync(`/proc/${at % 2 === 0 ? child.pid : process.pid}/ns/net`, name);
  await fill(node.place.runDir, names);
  await first.stop();
  return async () => {
    const [port, file] = [await freePort(), join(home, 'readings')];
    writeFileSync(file, '');
    const probe = `NODE_OPTIONS=--import=${new URL('probe.mjs', import.meta.url)}`;
    const place = { ...node.place, prefix: ['env', probe, `HELD_PROBE=${file}`] };
    const flags = ['--listen', node.address, '--http', `127.0.0.1:${port}`];
    const agent = startAgent(programs.hedgerow, place, flags);
    cleanup.add('the agent', () => agent.kill());
    await agent.untilReady();
    return {
      allocated,
      read: () => readProbe(agent.pid, file),
      ask: (path, body) =>
        httpRequest(
          path === '/metrics'
            ? { host: '127.0.0.1', port }
            : { socketPath: `${place.runDir}/api.sock` },
          path,
          body,
        ),
      async endHalf() {
        child.kill();
        await once(child, 'exit');
        for (const name of names.filter((_, at) => at % 2 === 0)) unlinkSync(name);
      },
      skipMinute: () => void process.kill(agent.pid, 'SIGWINCH'),
    };
  };
}

/** Allocates with the plugin's code, without a process per ADD. */
async function fill(runDir: string, namespaces: readonly string[]): Promise<void> {
  const place = runPlace(runDir, readBootId());
  if (place === undefined) throw new Error('this machine has no boot id');
  const requests = [{ pool: { ...bookPool(pool), restMs: 0 }, excluded: [] }];
  let adds = 0;
  const newAdd = (): string => (adds++).toString(16).padStart(32, '0');
  const context = { files: nodeFiles, place, newAdd, wallMs: Date.now, waitForSpace: () => false };
  for (const [at, netns] of namespaces.entries()) {
    // Interface names are unique in a namespace.
    const attachment = {
      network: 'pods',
      containerId: `${at}`.padStart(64, 'c'),
      ifname: `e${at}`,
    };
    for (let tries = 1; ; tries += 1) {
      const added = attach({ ...context, attachment, netns, pod: `default/web-${at}` }, requests);
      if (added.ok) break;
      if (tries === 3_000) throw new Error(added.error.message);
      askForBlock(nodeFiles, place, pool.name);
      await sleep(10);
    }
  }
}

/** Takes a reading of the probe in this process. */
export async function readProbe(pid: number, file: string): Promise<Reading> {
  const before = readFileSync(file, 'utf8').length;
  process.kill(pid, 'SIGUSR2');
  for (let tries = 0; tries < 12_000; tries += 1) {
    await sleep(5);
    const line = readFileSync(file, 'utf8').slice(before);
    if (line.endsWith('\n')) return JSON.parse(line);
  }
  throw new Error('the probe in the agent does not answer');
}

async function httpRequest(endpoint: object, path: string, body: unknown): Promise<string> {
  const method = body === undefined ? 'GET' : 'POST';
  const headers = { 'content-type': 'application/json' };
  const call = request({ ...endpoint, path, method, headers, agent: false });
  call.end(body === undefined ? undefined : JSON.stringify(body));
  const [response] = (await once(call, 'response')) as [IncomingMessage];
  const answer = await text(response);
  if (response.statusCode !== 200) throw new Error(`${path}: ${answer}`);
  return answer;
}
