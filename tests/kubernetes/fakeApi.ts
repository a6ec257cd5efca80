// A stand-in for the API of Kubernetes, as far as pods of deploy/kubernetes ask it: two Secrets, behind the rights that the
// manifests give. It runs on a host of the test's network; what it holds is in files that the test reads.

import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Cleanup } from '../support/cleanup.ts';
import type { Host } from '../support/namespaces.ts';
import { mustRun } from '../support/run.ts';
import { until } from '../support/until.ts';
import type { FakeNodes } from './fakeNodes.ts';
import type { Manifest } from './manifests.ts';

/** When a write of the token does not get its answer. */
type WriteHoldPoint = 'before' | 'after';

/** A Node's condition. */
interface Condition {
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

/** The running stand-in. */
export interface FakeApi {
  readonly address: string;
  /** What a pod of this service account finds in its folder. */
  accountFolder(name: string): string;
  /** A key of a Secret; undefined while it has none. */
  value(secret: string, key: string): Buffer | undefined;
  /** The Secrets, as a backup would have them. */
  secrets(): readonly Manifest[];
  /** Annotates the join Secret. */
  annotate(key: string, value: string): void;
  /** The condition that was written last for this Node, by default `HedgerowProblem`. */
  condition(node: string, type?: string): Condition | undefined;
  /** These Nodes are there from now on. */
  setNodes(nodes: FakeNodes): void;
  /** These Pods are there from now on. */
  setPods(pods: readonly object[]): void;
  /** The Events that were written. */
  events(): readonly {
    readonly reason: string;
    readonly involvedObject: { readonly name: string };
  }[];
  /** The Lease as it was written last, or ''. */
  lease(): string;
  /** From now on the next write of a token waits for ever, before or after it counts. */
  hold(when: WriteHoldPoint): void;
  /** Resolves when a write waits; from then on all writes are answered again. */
  untilHeld(): Promise<void>;
}

/** Writes `key.pem` and a self-signed `ca.crt` for this address. */
export async function makeCertificate(folder: string, address: string): Promise<void> {
  const subject = ['-subj', '/CN=kubernetes', '-addext', `subjectAltName=IP:${address}`];
  const files = ['-keyout', join(folder, 'key.pem'), '-out', join(folder, 'ca.crt')];
  const requestArgs = ['req', '-x509', '-newkey', 'ec', '-nodes', '-days', '2', ...subject];
  const curve = ['-pkeyopt', 'ec_paramgen_curve:prime256v1'];
  await mustRun('openssl', [...requestArgs, ...curve, ...files]);
}

/** Starts it. Everything ends by `cleanup`. */
export async function startFakeApi(
  cleanup: Cleanup,
  home: string,
  host: Host,
  manifests: readonly Manifest[],
): Promise<FakeApi> {
  const folder = join(home, 'api');
  mkdirSync(folder, { recursive: true });
  await makeCertificate(folder, host.address);
  writeFileSync(join(folder, 'manifests.json'), JSON.stringify(manifests));
  const program = fileURLToPath(new URL('fakeApiMain.ts', import.meta.url));
  const [command = '', ...enter] = host.enter;
  const args = [...enter, process.execPath, program, folder, host.address];
  const child = spawn(command, args, { stdio: ['ignore', 'ignore', 'inherit'] });
  const closed = new Promise((resolve) => child.once('close', resolve));
  cleanup.add('API of Kubernetes', async () => {
    child.kill('SIGKILL');
    await closed;
  });
  const secretsFile = join(folder, 'secrets.json');
  await until('the API of Kubernetes answers', () => existsSync(secretsFile));
  const heldMarker = join(folder, 'held');
  const writeJson = (name: string, value: unknown): void => {
    writeFileSync(join(folder, `${name}.new`), JSON.stringify(value));
    renameSync(join(folder, `${name}.new`), join(folder, `${name}.json`));
  };
  return {
    address: host.address,
    accountFolder(name) {
      const account = join(folder, name);
      mkdirSync(account, { recursive: true });
      writeFileSync(join(account, 'token'), name);
      writeFileSync(join(account, 'namespace'), 'hedgerow');
      writeFileSync(join(account, 'ca.crt'), readFileSync(join(folder, 'ca.crt')));
      return account;
    },
    value(secret, key) {
      const text = JSON.parse(readFileSync(secretsFile, 'utf8'))[secret]?.data?.[key];
      return text === undefined ? undefined : Buffer.from(text, 'base64');
    },
    secrets: () => Object.values(JSON.parse(readFileSync(secretsFile, 'utf8'))),
    annotate: (key, value) => writeJson('annotations', { [key]: value }),
    condition(node, type = 'HedgerowProblem') {
      const path = join(folder, 'conditions.json');
      return existsSync(path)
        ? JSON.parse(readFileSync(path, 'utf8'))[`${node} ${type}`]
        : undefined;
    },
    setNodes: (nodes) => writeJson('nodes', nodes),
    setPods: (pods) => writeJson('pods', pods),
    events() {
      const path = join(folder, 'events.json');
      return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : [];
    },
    lease() {
      const path = join(folder, 'lease.json');
      return existsSync(path) ? readFileSync(path, 'utf8') : '';
    },
    hold: (when) => writeFileSync(join(folder, 'hold'), when),
    async untilHeld() {
      await until('a write waits', () => existsSync(heldMarker));
      rmSync(heldMarker);
    },
  };
}
