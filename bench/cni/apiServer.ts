// A Kubernetes API server and its etcd on loopback, from the programs of the Kubernetes lab.

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { flags } from '../../tests/kubernetes/lab/controlPlane.ts';
import { etcdBin, kubernetesBin } from '../../tests/kubernetes/lab/tools.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { freePort } from '../../tests/support/freePort.ts';
import { mustRun } from '../../tests/support/run.ts';
import { until } from '../../tests/support/until.ts';

/** A running API server. Its only user is an administrator. */
export interface ApiServer {
  /** Its version and that of etcd. */
  readonly versions: string;
  /** GET, or POST of a body. Resolves to the reply, and rejects unless that is a success. */
  ask(path: string, body?: object): Promise<string>;
  /** Writes a kubeconfig with this default namespace, and returns its path. */
  kubeconfig(namespace: string): string;
  /** Kills the server and etcd. */
  kill(): Promise<void>;
}

/** Starts both, with their files in `home`. */
export async function startApiServer(cleanup: Cleanup, home: string): Promise<ApiServer> {
  const etcd = join(await etcdBin(), 'etcd');
  const apiServer = join(await kubernetesBin(), 'kube-apiserver');
  const [certificate, key] = await createCertificate(home);
  const [token, tokens] = [randomUUID(), join(home, 'tokens.csv')];
  writeFileSync(tokens, `${token},admin,admin,system:masters\n`, { mode: 0o600 });
  const [clients, peers] = [await loopbackUrl(), await loopbackUrl()];
  const port = await freePort();
  const server = `https://127.0.0.1:${port}`;
  const killEtcd = start(cleanup, etcd, join(home, 'etcd.log'), {
    'data-dir': join(home, 'etcd'),
    'listen-client-urls': clients,
    'advertise-client-urls': clients,
    'listen-peer-urls': peers,
  });
  const log = join(home, 'api.log');
  const killServer = start(cleanup, apiServer, log, {
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'secure-port': port,
    'endpoint-reconciler-type': 'none',
    'etcd-servers': clients,
    'service-cluster-ip-range': '10.96.0.0/16',
    'tls-cert-file': certificate,
    'tls-private-key-file': key,
    'service-account-issuer': server,
    'service-account-key-file': certificate,
    'service-account-signing-key-file': key,
    'token-auth-file': tokens,
    'authorization-mode': 'RBAC',
  });
  const ask = createApiClient(server, readFileSync(certificate), token);
  await until('the API server is ready', () => ask('/readyz')).catch((error: Error) => {
    throw new Error(`${error.message}\n${readFileSync(log, 'utf8').slice(-2000)}`);
  });
  const [etcdVersion] = /[\d.]+/.exec((await mustRun(etcd, ['--version'])).stdout) ?? [];
  return {
    versions: `kube-apiserver ${JSON.parse(await ask('/version')).gitVersion}, etcd ${etcdVersion}`,
    ask,
    kubeconfig: kubeconfigWriter(home, { server, 'certificate-authority': certificate }, token),
    async kill() {
      await killServer();
      await killEtcd();
    },
  };
}

function kubeconfigWriter(home: string, cluster: object, token: string): ApiServer['kubeconfig'] {
  return (namespace) => {
    const path = join(home, `${namespace}.kubeconfig`);
    const config = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: 'bench', cluster }],
      users: [{ name: 'bench', user: { token } }],
      contexts: [{ name: 'bench', context: { cluster: 'bench', user: 'bench', namespace } }],
      'current-context': 'bench',
    };
    writeFileSync(path, JSON.stringify(config), { mode: 0o600 });
    return path;
  };
}

async function loopbackUrl(): Promise<string> {
  return `http://127.0.0.1:${await freePort()}`;
}

async function createCertificate(home: string): Promise<readonly [string, string]> {
  const [certificate, key] = [join(home, 'api.crt'), join(home, 'api.key')];
  await mustRun('openssl', [
    ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'],
    ...['-subj', '/CN=kubernetes', '-addext', 'subjectAltName=IP:127.0.0.1'],
    ...['-keyout', key, '-out', certificate],
  ]);
  return [certificate, key];
}

/** Starts a program, and returns the function that kills it. */
function start(
  cleanup: Cleanup,
  program: string,
  logFile: string,
  options: Parameters<typeof flags>[0],
): () => Promise<unknown> {
  const log = openSync(logFile, 'w');
  const child = spawn(program, flags(options), { env: {}, stdio: ['ignore', log, log] });
  closeSync(log);
  const ended = new Promise((resolve) => child.once('close', resolve));
  const kill = (): Promise<unknown> => {
    child.kill('SIGKILL');
    return ended;
  };
  cleanup.add(program, kill);
  return kill;
}

function createApiClient(server: string, ca: Buffer, token: string): ApiServer['ask'] {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  return (path, body) =>
    new Promise((resolve, reject) => {
      const options = { method: body === undefined ? 'GET' : 'POST', ca, headers, agent: false };
      const call = request(`${server}${path}`, options, (response) => {
        text(response).then((reply) => {
          if ((response.statusCode ?? 500) < 300) resolve(reply);
          else reject(new Error(`${path}: ${reply.slice(0, 500)}`));
        }, reject);
      });
      call.on('error', reject).end(JSON.stringify(body));
    });
}
