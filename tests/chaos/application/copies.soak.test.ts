// birch runs a database, alder a leftover copy, and cedar a client, which must never reach the leftover before the
// database is removed. birch begins on the last release. The tests share the hosts, in order.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { shellQuote } from '../../../packages/node-agent/src/support/text.ts';
import { openPage } from '../../callers/docPage.ts';
import { builtPackage, releasePackage } from '../../packages/builtPackage.ts';
import { createCleanup } from '../../support/cleanup.ts';
import { lastRelease } from '../../support/releases.ts';
import { requires } from '../../support/requires.ts';
import { mustRun } from '../../support/run.ts';
import { needs } from '../systemd/run.ts';
import { createSite, installServer, type Server } from '../systemd/site.ts';
import { compose } from './projects.ts';

describe.skipIf(requires({ ...needs, release: lastRelease }))(
  'a client of a database with a volume, on a third host',
  () => {
    const cleanup = createCleanup();
    let alder: Server;
    let birch: Server;
    let cedar: Server;

    /** Each copy answers with the name of its host. */
    const startCopy = async (server: Server): Promise<void> => {
      const guide = openPage('how-to/docker.md');
      const settings = `stop_signal: SIGKILL\n    hostname: on-${server.name}\n    volumes: [`;
      await server.sh(`mkdir shop; cd shop
      echo ${shellQuote(guide.file('compose.yaml').replace('volumes: [', settings))} >compose.yaml
      echo ${shellQuote(guide.file('shop/compose.override.yaml'))} >compose.override.yaml
      docker compose up -d db; sync -f .`);
    };

    const answers = (): Promise<string> => cedar.sh('cat answers/all');

    /** Waits for a new answer, and checks that all so far came from birch. */
    const expectOnlyBirch = async (): Promise<void> => {
      const { length } = await answers();
      await expect
        .poll(async () => (await answers()).length, { timeout: 240_000 })
        .toBeGreaterThan(length);
      expect([...new Set((await answers()).split('\n'))]).toEqual(['on-birch']);
    };

    const expectAdvice = (text: string): Promise<void> =>
      expect
        .poll(async () => (await cedar.try('hedgerow status')).stdout.replace(/\s+/g, ' '))
        .toContain(text);

    beforeAll(async () => {
      const site = await createSite(cleanup, 'copies', {
        settings: 'defaults',
        hasPodmanRestart: false,
      });
      [alder, birch, cedar] = await Promise.all([
        installServer(site, 'alder'),
        installServer(site, 'birch', undefined, await releasePackage(lastRelease)),
        installServer(site, 'cedar'),
      ]);
      const { token } = JSON.parse(await birch.sh('hedgerow up --json'));
      for (const server of [alder, cedar]) await server.sh(`hedgerow up ${token}`);
      await startCopy(birch);
      const ask = 'timeout 2 wget -qO- http://db.shop.hedgerow.internal/hostname >>/answers/all';
      await cedar.sh(`mkdir answers; touch answers/all
      docker run -d --restart always --stop-signal KILL --network hedgerow -v $PWD/answers:/answers busybox \\
        sh -c 'while :; do ${ask}; sleep 0.2; done'; sync -f .`);
    });

    afterAll(() => cleanup.run());

    it('keeps using the first copy of the database when a second one starts', async () => {
      await expectOnlyBirch();
      await startCopy(alder);
      await expectAdvice('shop-db-1 on alder, shop-db-1 on birch');
    });

    it("does not fail over when its copy stops on a host that runs the last release, even after the client's host reboots", async () => {
      await compose(birch, 'shop', 'stop db');
      await expectAdvice('On birch, run "docker start shop-db-1"');
      await cedar.reboot();
      await expectAdvice('On birch, run "docker start shop-db-1"');
      await birch.sh('docker start shop-db-1');
      await expectOnlyBirch();
    });

    it("keeps using its copy when that copy's host reboots and is upgraded", async () => {
      await birch.reboot();
      await expectOnlyBirch();
      const copy = '"$@" dd of=/root/new.deb bs=1M <"$0"';
      await mustRun('sh', ['-c', copy, await builtPackage(), ...birch.enter()]);
      await birch.sh('dpkg --install new.deb; hedgerow status --wait ready; sync');
      await expectOnlyBirch();
    });

    it('does not fail over while Compose recreates its copy, or while Docker starts late after a power cut', async () => {
      await compose(birch, 'shop', 'up -d --force-recreate db');
      await expectOnlyBirch();
      await birch.sh('systemctl mask docker.service; sync');
      await birch.cutPower();
      await birch.powerOn();
      await expectAdvice('On birch, run "docker start shop-db-1"');
      await birch.sh('systemctl unmask docker.service; systemctl restart docker.socket docker');
      await expectOnlyBirch();
    });

    it('fails over to the other copy once its own is removed', async () => {
      await compose(birch, 'shop', 'rm -sf db');
      await expect.poll(answers).toMatch(/on-alder$/);
    });
  },
);
