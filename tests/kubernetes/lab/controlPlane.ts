// The lab's control plane: etcd, API server, controller manager and scheduler as plain processes. It enforces RBAC, the Node
// authorizer and the Pod Security level `baseline`, as a production cluster would.

import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../support/until.ts';
import { commandTimeoutMs, type Machine } from './machine.ts';

/** The address of the control machine. It is also the nodes' default router, but forwards nothing. */
export const controlAddress = '192.0.2.254';

/** A running control plane. */
export interface ControlPlane {
  /** The one certificate: the API server's, its own authority, and its client certificate for kubelets. */
  readonly certificate: string;
}

/** Where the kubeconfig of `admin`, `proxy` or a node is. */
export function kubeconfigOf(home: string, user: string): string {
  return join(home, `${user}.kubeconfig`);
}

/** Flags of a Kubernetes program. */
export function flags(values: Readonly<Record<string, string | number | boolean>>): string[] {
  return Object.entries(values).map(([name, value]) => `--${name}=${value}`);
}

/** Starts it, with credentials in `home` for these nodes. With `needsQuota` it admits critical pods only under a quota, as GKE does. */
export async function startControlPlane(
  control: Machine,
  home: string,
  nodes: readonly string[],
  { needsQuota = false } = {},
): Promise<ControlPlane> {
  const [certificate, key] = [join(home, 'api.crt'), join(home, 'api.key')];
  await control.sh(
    `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 365 -subj /CN=kubernetes ` +
      `-addext subjectAltName=IP:${controlAddress},IP:10.96.0.1 -keyout ${key} -out ${certificate}`,
  );
  control.start('etcd', ['--data-dir=/var/lib/etcd', '--unsafe-no-fsync', '--log-level=error']);
  // The API server exits if etcd does not answer within 20 s.
  const probeEtcd = (): Promise<string> => control.sh(': </dev/tcp/127.0.0.1/2379');
  await until('etcd listens', probeEtcd, commandTimeoutMs);
  const crash = control.start(
    'kube-apiserver',
    flags({
      'advertise-address': controlAddress,
      'etcd-servers': 'http://127.0.0.1:2379',
      'service-cluster-ip-range': '10.96.0.0/16',
      'tls-cert-file': certificate,
      'tls-private-key-file': key,
      'kubelet-client-certificate': certificate,
      'kubelet-client-key': key,
      'kubelet-preferred-address-types': 'InternalIP',
      'service-account-issuer': 'https://kubernetes.default.svc',
      'service-account-key-file': certificate,
      'service-account-signing-key-file': key,
      'token-auth-file': writeUsers(home, certificate, nodes),
      'authorization-mode': 'Node,RBAC',
      'admission-control-config-file': writeAdmission(home, needsQuota),
      'allow-privileged': true,
    }),
  );
  const isReady = (): Promise<string> => control.sh('kubectl get --raw /readyz');
  await Promise.race([
    crash,
    until('the API server is ready', () => afterOneSecond(isReady), commandTimeoutMs),
  ]);
  // One instance of each runs, and a starved one must not lose an election.
  const shared = { kubeconfig: kubeconfigOf(home, 'admin'), 'leader-elect': false };
  control.start('kube-scheduler', flags({ ...shared, 'secure-port': 0 }));
  const accounts = { 'root-ca-file': certificate, 'service-account-private-key-file': key };
  control.start('kube-controller-manager', flags({ ...shared, ...accounts, 'secure-port': 0 }));
  return { certificate };
}

/** Waits a second before `check`: each kubectl costs a tenth of a CPU second. */
export async function afterOneSecond<T>(check: () => Promise<T>): Promise<T> {
  await new Promise((next) => setTimeout(next, 1000));
  return check();
}

/** Writes a kubeconfig for each user, and returns the API server's file of their tokens. */
function writeUsers(home: string, certificate: string, nodes: readonly string[]): string {
  const users = [
    { file: 'admin', name: 'admin', group: 'system:masters' },
    { file: 'proxy', name: 'system:kube-proxy', group: 'lab' },
    ...nodes.map((node) => ({ file: node, name: `system:node:${node}`, group: 'system:nodes' })),
  ];
  const cluster = {
    server: `https://${controlAddress}:6443`,
    'certificate-authority': certificate,
  };
  const lines = users.map(({ file, name, group }) => {
    const token = randomUUID();
    const config = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: 'lab', cluster }],
      users: [{ name: 'lab', user: { token } }],
      contexts: [{ name: 'lab', context: { cluster: 'lab', user: 'lab' } }],
      'current-context': 'lab',
    };
    writeFileSync(kubeconfigOf(home, file), JSON.stringify(config), { mode: 0o600 });
    return `${token},${name},${file},${group}\n`;
  });
  const path = join(home, 'tokens.csv');
  writeFileSync(path, lines.join(''), { mode: 0o600 });
  return path;
}

function writeAdmission(home: string, needsQuota: boolean): string {
  const configuration = {
    apiVersion: 'pod-security.admission.config.k8s.io/v1',
    kind: 'PodSecurityConfiguration',
    defaults: { enforce: 'baseline' },
    exemptions: { namespaces: ['kube-system'] },
  };
  const path = join(home, 'admission.json');
  const values = ['system-node-critical', 'system-cluster-critical'];
  const matchScopes = [{ scopeName: 'PriorityClass', operator: 'In', values }];
  const quota = {
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'ResourceQuotaConfiguration',
    limitedResources: needsQuota ? [{ resource: 'pods', matchScopes }] : [],
  };
  const plugins = [
    { name: 'PodSecurity', configuration },
    { name: 'ResourceQuota', configuration: quota },
  ];
  const head = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AdmissionConfiguration' };
  writeFileSync(path, JSON.stringify({ ...head, plugins }));
  return path;
}
