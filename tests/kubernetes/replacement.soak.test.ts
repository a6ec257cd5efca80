// Helm and kubectl replace, roll back and reinstall Hedgerow on a real control plane. There is no kubelet: the manager and one agent
// run as plain processes, with the manager's service account. Each test continues where the last one ended.

import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { root } from '../../scripts/setup/paths.mjs';
import { openPage } from '../callers/docPage.ts';
import { createCleanup } from '../support/cleanup.ts';
import { lastRelease, type ReleaseBuild, releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { createHome, hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import {
  afterOneSecond,
  controlAddress,
  kubeconfigOf,
  startControlPlane,
} from './lab/controlPlane.ts';
import { boot, commandTimeoutMs, type Machine } from './lab/machine.ts';
import { fetchTools, labNeeds } from './lab/tools.ts';
import { timeout } from './sharedLab.ts';
import { kubectlHedgerow as kubectl } from './workload.ts';

const release = lastRelease;
const page = openPage('how-to/kubernetes.md');
const helm = 'helm --namespace hedgerow';
const install = `${helm} upgrade --install hedgerow deploy/helm --set mode=secondary`;
const force = '--force-replace --server-side=false';
const rendered = `${helm} template hedgerow deploy/helm --kube-version 1.34.0 --set mode=secondary`;
const account = '/var/run/secrets/kubernetes.io/serviceaccount';

/** What the kubelet does for the manager's pod. */
const mount = `${kubectl} create token hedgerow-bootstrap >${account}/token
  map=$(${kubectl} get deployment hedgerow-manager --output 'jsonpath={..configMap.name}')
  ${kubectl} get configmap $map --output 'jsonpath={.data.config\\.yaml}' | grep -Ev '^(http|rejoin|routes):' >/run/config.yaml`;

const optionsOn = (node: string): string =>
  `--config /run/config.yaml --state /var/lib/${node} --run /run/${node} --listen /ip4/127.0.0.1/tcp/4710`;

describe.skipIf(requires({ ...labNeeds, release }))("the chart's objects", { timeout }, () => {
  const cleanup = createCleanup();
  let control: Machine;
  let home: string;
  let old: ReleaseBuild;
  let first: { readonly key: string; readonly cluster: string };

  const sh = (script: string): Promise<string> => control.sh(`cd ${home}\n${script}`);
  const eventually = (script: string): Promise<string> =>
    until(script, () => afterOneSecond(() => sh(script)), commandTimeoutMs);
  const keyIn = (name = 'hedgerow-authority'): Promise<string> =>
    sh(`${kubectl} get secret ${name} --output 'jsonpath={.data.authority\\.key}'`);
  /** The manager's first duty. On a node that is no member, it could found a second cluster. */
  const init = (node: string, program = hedgerow): Promise<string> =>
    sh(`${mount}\n${program} kubernetes init ${optionsOn(node)}`);
  const found = async (node: string, program = hedgerow): Promise<typeof first> => {
    const [, cluster = ''] = /^Created a new .*: (\S+)$/.exec(await init(node, program)) ?? [];
    expect(cluster).toMatch(/^sha256:/);
    return { cluster, key: await keyIn() };
  };
  const expectSameCluster = async (): Promise<void> => {
    expect(await init('newcomer')).toBe(`A cluster already exists: ${first.cluster}`);
    expect(await keyIn()).toBe(first.key);
  };
  /** Runs the manager until it is ready, and returns its log. */
  const manage = (): Promise<string> =>
    sh(`${mount}
      rm -f /run/status
      ${hedgerow} kubernetes manage ${optionsOn('founder')} --status-file /run/status >/run/log 2>&1 &
      trap "kill $!" EXIT
      until grep -qsx ok /run/status; do [ $SECONDS -lt 240 ] || { cat /run/log >&2; exit 1; }; sleep 0.2; done
      cat /run/log`);

  beforeAll(async () => {
    home = createHome(cleanup);
    old = await releaseBuild(release);
    const env = {
      KUBECONFIG: kubeconfigOf(home, 'admin'),
      KUBERNETES_SERVICE_HOST: controlAddress,
      KUBERNETES_SERVICE_PORT: '6443',
    };
    const tools = await fetchTools();
    control = await boot({ name: 'replaced', disk: join(home, 'control'), ...tools, env });
    cleanup.add('control machine', control.powerOff);
    await control.sh(`ip address add ${controlAddress}/32 dev lo`);
    const { certificate } = await startControlPlane(control, home, [], { needsQuota: true });
    await sh(`cp -r ${root}/deploy .
      kubectl apply -f deploy/kubernetes/namespace.yaml
      mkdir -p ${account}
      cp ${certificate} ${account}/ca.crt
      echo hedgerow >${account}/namespace`);
  }, timeout);
  afterAll(() => cleanup.run(), timeout);

  it(`keep the same cluster through a Helm upgrade from ${release} that replaces them`, async () => {
    await sh(install.replace('deploy/helm', `${old.tree}/deploy/helm`));
    first = await found('founder', old.hedgerow);
    await sh(`${install} ${force}`);
    await expectSameCluster();
  });

  it('include the ResourceQuota without which Kubernetes refuses the critical pods', async () => {
    const critical = `--overrides '{"spec":{"priorityClassName":"system-node-critical"}}'`;
    const withoutQuota = `kubectl --namespace default run probe --image none ${critical} 2>&1`;
    await eventually(`{ ${withoutQuota} || true; } | grep 'insufficient quota to match'`);
    await eventually(`${kubectl} get pods --output name | grep hedgerow-manager`);
  });

  it.each([
    ['a replacing upgrade', `${install} ${force}`],
    ['a replacing rollback', `${helm} rollback hedgerow 2 ${force}`],
    ['kubectl replace', `${rendered} | kubectl replace -f -`],
    ['their deletion', `${kubectl} delete secret hedgerow-join hedgerow-authority`],
    [`a replacing rollback to ${release}`, `${helm} rollback hedgerow 1 ${force}; ${install}`],
    ['a reinstallation', `${helm} uninstall hedgerow --wait; ${install} ${force}`],
  ])('keep the existing Hedgerow cluster after %s', async (_, script) => {
    await sh(script);
    await expectSameCluster();
  });

  it(`stay in place when ${release} is installed again`, async () => {
    await sh(install.replace('deploy/helm', `${old.tree}/deploy/helm`));
    await sh(`${install}; ${helm} rollback hedgerow`);
    await expectSameCluster();
    await sh(install);
  });

  it('let the manager become ready after the rollback of a new, a grown and a changed pool', async () => {
    control.start('env', [hedgerow, 'agent', ...optionsOn('founder').split(' ')]);
    await manage();
    await sh(
      `${install} --set-json 'pools=["default=10.244.0.0/15,sticky=10m","lab=10.250.0.0/20"]'`,
    );
    await manage();
    // The record of what was applied must survive too, or the property would stay.
    await sh(`${helm} rollback hedgerow ${force}`);
    expect(await manage()).toMatch(/default is listed as 10.244.0.0\/16.*lab is no longer listed/s);
    expect(JSON.parse(await sh(`${hedgerow} pool ls --json --run /run/founder`))).toMatchObject([
      { prefix: '10.244.0.0/15', stickyMs: 0 },
      { name: 'lab' },
    ]);
  });

  it('keep no copy of an authority key that is taken offline', async () => {
    await sh(`base64 --decode <<<${first.key} >authority.key
      ${kubectl} patch secret hedgerow-authority --patch 'data: null'`);
    await init('newcomer');
    expect([await keyIn(), await keyIn('hedgerow-authority-backup')]).toEqual(['', first.key]);
    await sh(`${kubectl} annotate secret hedgerow-authority hedgerow.dev/key=offline`);
    await init('newcomer');
    await sh(`${install} ${force}`);
    await manage();
    expect([await keyIn(), await keyIn('hedgerow-authority-backup')]).toEqual(['', '']);
    await sh(page.after('until you restore yours:'));
    await expectSameCluster();
  });

  it('allow a new cluster after a removal, but not while an agent runs', async () => {
    await sh(`${helm} uninstall hedgerow --wait
      ${helm} install removal deploy/helm --set mode=removal
      ${helm} uninstall removal
      ${install}
      ${kubectl} run agent --image none --labels app.kubernetes.io/name=hedgerow,app.kubernetes.io/component=agent
      ${kubectl} patch pod agent --subresource status --patch 'status: { phase: Running }'`);
    await expect(init('newcomer')).rejects.toThrow('no second one is created');
    await sh(`${kubectl} delete pod agent`);
    expect((await found('second')).cluster).not.toBe(first.cluster);
  });

  it(`survive kustomize's upgrade from ${release}, its replacement and its reinstallation`, async () => {
    await sh(`${helm} uninstall hedgerow --wait
      ${kubectl} delete secrets --all
      kubectl apply -k ${old.tree}/deploy/kubernetes`);
    first = await found('third', old.hedgerow);
    const apply = page.after('Then apply the folder:');
    const uninstall = page.after('the manager and the controller:');
    for (const script of [apply, 'kubectl replace -k deploy/kubernetes', uninstall + apply]) {
      await sh(script);
      await expectSameCluster();
    }
  });
});
