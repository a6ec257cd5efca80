// The WireGuard controller under Docker Compose, as its README says. Each test continues where the last one ended.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { crunWrapperScript, packages } from '../callers/dockerHost.ts';
import { startService } from '../callers/service.ts';
import { createCleanup } from '../support/cleanup.ts';
import { debianRoot } from '../support/debianRoot.ts';
import { createLan, type Host } from '../support/namespaces.ts';
import { createPrivateHost, type PrivateHost } from '../support/privateHost.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { type Controller, createNodeRootfs, installController, readme } from './controller.ts';
import { ControllerClient, newKey } from './controllerClient.ts';

const binaries = ['apt-get', 'dpkg-deb', 'busybox', 'curl', 'openssl'];
const replicas = [8080, 8081, 8082].map((port) => `127.0.0.1:${port}`);
const env = { PATH: '/usr/sbin:/usr/bin', DOCKER_BUILDKIT: '0' };

describe.skipIf(requires({ root: true, netns: true, binaries }))(
  'the controller under Compose',
  () => {
    const cleanup = createCleanup();
    let network: Host;
    let host: PrivateHost;
    let controller: Controller;
    let client: ControllerClient;
    const type = (script: string) =>
      host.must('sh', ['-ec', `cd ${controller.folder}\n${script}`], { env, timeoutMs: 400_000 });

    beforeAll(async () => {
      const home = createHome(cleanup);
      controller = await installController(home);
      network = await (await createLan(cleanup)).addHost('compose', '192.0.2.1');
      mkdirSync(join(home, 'run'));
      const root = await debianRoot('forky', packages);
      host = await createPrivateHost(cleanup, join(home, 'run'), { on: network, root });
      const runtime = join(host.scratch, 'crun');
      await host.write(runtime, crunWrapperScript, '755');
      const flags = [
        `--add-runtime=crun=${runtime}`,
        '--default-runtime=crun',
        `--data-root=${home}/docker`,
      ];
      startService(cleanup, host, 'dockerd', ['dockerd', ...flags], env);
      await createNodeRootfs(join(home, 'node'));
      await until('dockerd answers', () => type('docker version'));
      await type(`tar -C ${home}/node -c . | docker import - node:26-slim`);
      await type(readme.after('Build the image:'));
      client = new ControllerClient(network.enter, replicas, controller.token);
    });
    afterEach(async ({ task }) => {
      if (task.result?.state === 'fail')
        process.stderr.write((await type('docker compose logs --tail 20')).stdout);
    });
    afterAll(() => cleanup.run());

    it('founds one cluster when all replicas start at once', async () => {
      await client.during(() => type(readme.after('of 127.0.0.1:')));
      await client.expectConfirmedOn(replicas);
    });

    it('loses no WireGuard peer when a replica loses its volume', async () => {
      await client.during(() => type(readme.after('from the other two:')));
      await client.expectConfirmedOn(replicas);
    });

    it('keeps serving when a second replica is killed after that recovery', async () => {
      await client.during(() => type('docker compose kill ctl-1'));
      await client.expectConfirmedOn(replicas.toSpliced(1, 1));
    });

    it("adds a peer with the README's command, and answers conflicts and bad requests with 4xx statuses", async () => {
      const script = [...network.enter, 'sh', '-ec', readme.after('Add a peer:')];
      const added = await mustRun('env', ['-C', controller.folder, 'no_proxy=*', ...script]);
      const { publicKey, allowedIps, revision } = JSON.parse(added.stdout);
      const path = `/peers/${publicKey}`;
      expect((await client.request('GET', '/config')).text).toContain(
        `PublicKey = ${publicKey}\nAllowedIPs = ${allowedIps.join(', ')}\n`,
      );
      for (const [status, method, target, body] of [
        [409, 'PUT', path, { owner: 'support' }],
        [200, 'PATCH', path, { owner: 'support', revision }],
        [409, 'PATCH', path, { owner: 'sales', revision }],
        [400, 'PATCH', path, { owner: 'x'.repeat(2000) }],
        [400, 'PATCH', path, null],
        [400, 'PUT', '/peers/short', { owner: 'sales' }],
        [400, 'POST', '/pools', { pool: 'vpn=10.8.0.0/21' }],
        [404, 'GET', `/peers/${newKey()}`, undefined],
      ] as const)
        expect(await client.request(method, target, body)).toMatchObject({ status });
      const anonymous = new ControllerClient(network.enter, replicas, 'wrong');
      expect(await anonymous.request('GET', '/peers')).toMatchObject({ status: 401 });
    });
  },
);
