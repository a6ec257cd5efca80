// The tests of the WireGuard controller's StatefulSet. A client changes peers through the Service during each of them.

import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, expect, it } from 'vitest';
import {
  type Controller,
  createNodeRootfs,
  installController,
  readme,
} from '../examples/controller.ts';
import { ControllerClient } from '../examples/controllerClient.ts';
import { controlAddress } from './lab/controlPlane.ts';
import { imageArchive } from './lab/images.ts';
import { importImageCommand, type Lab, type NodeName, nodeNames } from './lab/lab.ts';
import { timeout } from './sharedLab.ts';
import { podsOf } from './workload.ts';

const allReady = 'kubectl wait --for condition=Ready --timeout 1m pod/ctl-{0,1,2}';

/** Declares the tests, for a lab that has a pod network. */
export function testStatefulSet(lab: () => Lab): void {
  let controller: Controller;
  let client: ControllerClient;
  const pods = () => podsOf(lab(), 'wireguard');

  async function expectNoLossDuring(script: string): Promise<void> {
    await client.during(async () => {
      await lab().sh(script);
      await lab().eventually(allReady);
    });
    await client.expectConfirmedOn((await pods()).map(({ address }) => `${address}:8080`));
    const restarts = "'jsonpath={.items[*].status.containerStatuses[*].restartCount}'";
    expect(await lab().sh(`kubectl get pods -l app=wireguard --output ${restarts}`)).toBe('0 0 0');
  }

  beforeAll(async () => {
    lab().control.start('bash', [join(import.meta.dirname, 'lab/dns.sh'), controlAddress]);
    controller = await installController(lab().home);
    const image = await buildImage(controller, join(lab().home, 'controller'));
    await Promise.all(nodeNames.map((name) => lab().node(name).sh(importImageCommand(image))));
    for (const node of nodeNames) await addVolume(lab(), node, node);
  }, timeout);

  afterEach(async ({ task }) => {
    if (task.result?.state !== 'fail') return;
    const logs = await lab().control.try('kubectl logs -l app=wireguard --prefix --tail 20');
    process.stderr.write(logs.stdout);
  });

  it('founds one cluster when all replicas start at once', async () => {
    const [secret, apply, wait = ''] = readme.after('the Service `wireguard`:').split('\n');
    await lab().sh(`cd ${controller.folder}\n${secret}\n${apply}`);
    const service = await lab().sh("kubectl get service/wireguard -o 'jsonpath={.spec.clusterIP}'");
    const enter = ['nsenter', `--target=${lab().node('worker-1').pid}`, '--net'];
    client = new ControllerClient(enter, [service], controller.token);
    await expectNoLossDuring(wait);
  });

  it('loses no peer in a rolling update', () =>
    expectNoLossDuring(`kubectl rollout restart statefulset/ctl
      kubectl rollout status statefulset/ctl`));

  it.each([0, 1, 2])('loses no peer when ctl-%i loses its volume', async (at) => {
    const pod = `ctl-${at}`;
    await addVolume(lab(), (await pods())[at]?.node as NodeName, `new-${pod}`);
    await expectNoLossDuring(readme.after('the new pod is ready:').replaceAll('ctl-0', pod));
    expect(await lab().sh(`kubectl get pvc/state-${pod}`)).toContain(`new-${pod}`);
  });

  it('loses no peer in a full stop, after which the pods have other addresses', async () => {
    const addresses = async () => (await pods()).map(({ address }) => address);
    const before = await addresses();
    await expectNoLossDuring(`kubectl scale statefulset/ctl --replicas 0
      kubectl wait --for delete --timeout 9m pod/ctl-{0,1,2}
      kubectl scale statefulset/ctl --replicas 3`);
    expect((await addresses()).filter((address) => before.includes(address))).toEqual([]);
  });

  it('grows a pool, although none of the first replicas is left', async () => {
    const grown = await client.request('POST', '/pools', { pool: 'vpn=10.8.0.0/19' });
    expect(grown).toMatchObject({ status: 200 });
    await lab().sh('kubectl delete statefulset/ctl');
  });
}

/** Builds the image with the user and the command of the Dockerfile, because the lab has no Docker. */
async function buildImage(controller: Controller, folder: string): Promise<string> {
  await createNodeRootfs(join(folder, 'root'));
  cpSync(controller.folder, join(folder, 'root/app'), { recursive: true });
  const dockerfile = readFileSync(join(controller.folder, 'Dockerfile'), 'utf8');
  return imageArchive(folder, 'localhost/wireguard-controller:1', {
    User: /^USER (.*)/m.exec(dockerfile)?.[1],
    Cmd: JSON.parse(/^CMD (.*)/m.exec(dockerfile)?.[1] ?? ''),
  });
}

/** Offers an empty volume on a node, because the lab has no provisioner. */
async function addVolume(lab: Lab, node: NodeName, name: string): Promise<void> {
  const path = `/var/lib/volumes/${name}`;
  await lab.node(node).sh(`mkdir -p ${path}`);
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }];
  const spec = {
    local: { path },
    capacity: { storage: '1Gi' },
    accessModes: ['ReadWriteOnce'],
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
  };
  const volume = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec };
  await lab.sh(`kubectl apply -f - <<<'${JSON.stringify(volume)}'`);
}
