// An allocator on three etcd members with default settings, on loopback. Its callers run in the benchmark's process.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { type ClientHttp2Session, connect } from 'node:http2';
import { join } from 'node:path';
import { flags } from '../../tests/kubernetes/lab/controlPlane.ts';
import { etcdBin } from '../../tests/kubernetes/lab/tools.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { freePort } from '../../tests/support/freePort.ts';
import { mustRun } from '../../tests/support/run.ts';
import { until } from '../../tests/support/until.ts';
import { bind } from './etcdClient.ts';
import { type Member, newName, newValue, timeCalls } from './subject.ts';

/** etcd does not retry a call that it forwarded to a dead leader, so the caller retries after this time. */
const retryMs = 250;
let addressCount = 0;

function newAddress(): string {
  addressCount++;
  return `10.${8 + (addressCount >> 16)}.${(addressCount >> 8) & 255}.${addressCount & 255}`;
}

interface EtcdMember extends Member {
  /** The URL for clients. */
  readonly url: string;
}

export async function startEtcd(
  cleanup: Cleanup,
  home: string,
  program: string,
): Promise<readonly EtcdMember[]> {
  const newUrl = async () => `http://127.0.0.1:${await freePort()}`;
  const endpoints = await Promise.all(
    ['e1', 'e2', 'e3'].map(async (name) => ({
      name,
      peers: await newUrl(),
      clients: await newUrl(),
    })),
  );
  const members = endpoints.map(({ name, peers, clients }) => {
    const args = flags({
      name,
      'data-dir': join(home, name),
      'listen-client-urls': clients,
      'advertise-client-urls': clients,
      'listen-peer-urls': peers,
      'initial-advertise-peer-urls': peers,
      'initial-cluster': endpoints.map((place) => `${place.name}=${place.peers}`).join(),
      'log-level': 'error',
    });
    const member = createMember(program, args, clients);
    cleanup.add(name, member.kill);
    return member;
  });
  await Promise.all(members.map((member) => member.start()));
  return members;
}

function createMember(program: string, args: readonly string[], url: string): EtcdMember {
  let child: ChildProcess;
  let session: ClientHttp2Session;
  return {
    url,
    pid: () => Number(child.pid),
    allocate: (count, callers) =>
      timeCalls(count, callers, () => bind(session, newName(), newAddress(), newValue())),
    allocateEventually() {
      const [name, address, value] = [newName(), newAddress(), newValue()];
      return until('etcd allocates', () =>
        bind(session, name, address, value, retryMs).then(() => true),
      );
    },
    count: () => countNames(url),
    async start() {
      child = spawn(program, args, { env: {}, stdio: ['ignore', 'ignore', 'inherit'] });
      await until('etcd answers', () => countNames(url));
      session = connect(url);
    },
    async kill() {
      session?.destroy();
      if (child.kill('SIGKILL')) await once(child, 'exit');
    },
  };
}

async function countNames(url: string): Promise<number> {
  const body = JSON.stringify({ key: btoa('name/'), range_end: btoa('name0'), count_only: true });
  const response = await fetch(`${url}/v3/kv/range`, { method: 'POST', body });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return Number(JSON.parse(text).count ?? 0);
}

/** Downloads etcd, unless that was done before. */
export async function findEtcd(): Promise<{ program: string; version: string }> {
  const program = join(await etcdBin(), 'etcd');
  const [version = ''] = /[\d.]+/.exec((await mustRun(program, ['--version'])).stdout) ?? [];
  return { program, version };
}
