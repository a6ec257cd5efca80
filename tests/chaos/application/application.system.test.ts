// Compose projects on two systemd hosts. Their clients run from the first test to the last, and one answer from a wrong
// service fails the test that is running. The tests share the hosts, in order.
//
//           stock files with the guide's override   shop and wiki, wholly on the network hedgerow
//   alder   blog, photos                            both projects' nginx, and the shop's Redis
//   birch   tracker, photos again                   both projects' application, and the wiki's Redis

import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { shellQuote } from '../../../packages/node-agent/src/support/text.ts';
import { openPage } from '../../callers/docPage.ts';
import { createCleanup } from '../../support/cleanup.ts';
import { requires } from '../../support/requires.ts';
import { awaitAll } from '../cluster.ts';
import { createCluster } from '../systemd/operator.ts';
import { needs, saveDiagnostics } from '../systemd/run.ts';
import {
  createSite,
  logEvent,
  plugIn,
  type Server,
  type Site,
  unplug,
  untilNoProblems,
} from '../systemd/site.ts';
import { Client } from './client.ts';
import { compose, crash, installProjects, type Project, ports } from './projects.ts';
import { deployStandardProject, relayPort } from './standardProjects.ts';

const binaries = [...(needs.binaries ?? []), 'curl'];

describe.skipIf(requires({ ...needs, binaries }))('Compose projects on two hosts', () => {
  const cleanup = createCleanup();
  let site: Site;
  let alder: Server;
  let birch: Server;
  /** Each project has a client of its `proxy` and one of its `plain` nginx. */
  let shop: Record<'proxy' | 'plain', Client>;
  let wiki: Record<'proxy' | 'plain', Client>;
  let stock: readonly Client[];

  /** Returns a host's warnings about names. */
  const warnings = async (server: Server): Promise<string> => {
    const status = JSON.parse(await server.sh('hedgerow status --json'));
    const notices: readonly { code: string; message: string }[] = status.notices ?? [];
    return notices
      .flatMap(({ code, message }) => (code.startsWith('dns-') ? message : []))
      .join('\n');
  };

  /** Looks up the plain name `db` in a container. */
  const plainDb = (server: Server, container: string): Promise<string> =>
    server.sh(`docker exec ${container} ping -c 1 -W 1 db 2>&1 || true`);

  const startClient = (project: Project, nginx: 'proxy' | 'plain', query = ''): Client =>
    new Client(
      site,
      project,
      `http://${alder.address}:${ports[project][nginx]}/cgi-bin/visit${query}`,
    );

  /** Waits until these clients are served, without a command. */
  const served = (...clients: readonly Client[]): Promise<void> => {
    const sinceMs = performance.now();
    return untilNoProblems(site, () => clients.flatMap((client) => client.outages(sinceMs)));
  };

  /** The shop's application may have a new address by then, so its plain nginx may fail. It must still reach no other service. */
  const recovered = (): Promise<void> => served(shop.proxy, wiki.proxy, wiki.plain, ...stock);

  const cutPower = async (server: Server): Promise<void> => {
    await unplug(site, server);
    await server.cutPower();
  };

  const powerOn = async (server: Server): Promise<void> => {
    await plugIn(site, server);
    await server.powerOn();
  };

  beforeAll(async () => {
    site = await createSite(cleanup, 'application', {
      settings: 'defaults',
      hasPodmanRestart: false,
    });
    await createCluster(site, 2);
    [alder, birch] = site.servers as [Server, Server];
    await awaitAll(site, site.servers.map(installProjects));
  });

  beforeEach(({ task, onTestFailed }) => {
    site.failure.signal.throwIfAborted();
    logEvent(site, `--- ${task.name}`);
    onTestFailed(async () => {
      site.failure.abort(new Error(`an earlier test failed: ${task.name}`));
      logEvent(site, await saveDiagnostics(site));
    });
  });

  afterAll(async () => {
    await cleanup.run();
    site.failure.signal.throwIfAborted();
  });

  it("run from unmodified Compose files and the guide's override file with a link, without a warning", async () => {
    await awaitAll(site, [
      deployStandardProject(alder, 'blog'),
      deployStandardProject(birch, 'tracker'),
    ]);
    await awaitAll(site, [
      deployStandardProject(alder, 'photos'),
      deployStandardProject(birch, 'photos', 'photos-birch'),
    ]);
    const relay = `http://${alder.address}:${relayPort}/cgi-bin/relay`;
    stock = ['blog', 'tracker', 'photos', 'photos-birch'].map(
      (project) => new Client(site, project, `${relay}?${project}`, ['web', 'db']),
    );
    await served(...stock);
    for (const server of site.servers) await expect.poll(() => warnings(server)).toBe('');
  });

  it('resolve the short name db while only one project has such a service', async () => {
    await awaitAll(site, [compose(birch, 'shop', 'up -d app'), compose(alder, 'shop', 'up -d db')]);
    await compose(alder, 'shop', 'up -d proxy plain');
    await expect(served(startClient('shop', 'plain', '?bare'))).resolves.toBeUndefined();
  });

  it('each reach their own db once two projects have a service of that name', async () => {
    shop = { proxy: startClient('shop', 'proxy'), plain: startClient('shop', 'plain') };
    wiki = { proxy: startClient('wiki', 'proxy'), plain: startClient('wiki', 'plain') };
    // From now on, requests for the bare name may fail, but must not arrive at the wiki.
    startClient('shop', 'proxy', '?bare');
    await compose(birch, 'wiki', 'up -d app db');
    await compose(alder, 'wiki', 'up -d proxy plain');
    await served(shop.proxy, shop.plain, wiki.proxy, wiki.plain);
  });

  it('reach no other db while their private one is stopped', async () => {
    const forEachDb = (words: string) =>
      awaitAll(site, [
        compose(alder, 'blog', `${words} db`),
        compose(birch, 'tracker', `${words} db`),
        ...site.servers.map((server) => compose(server, 'photos', `${words} db`)),
      ]);
    await forEachDb('stop');
    const sinceMs = performance.now();
    for (const client of stock)
      await expect.poll(() => client.endedAt('web', sinceMs)).toBeGreaterThan(0);
    await forEachDb('up -d --force-recreate');
    await served(...stock);
    for (const server of site.servers) expect(await warnings(server)).not.toMatch(/^in \S+-web-1/m);
  });

  it("still appear in the warning about the short name db while their host's Docker is stopped", async () => {
    await alder.sh('systemctl stop docker.socket docker');
    await expect.poll(() => birch.sh('hedgerow names')).not.toContain('alder');
    expect(await birch.sh('hedgerow status')).toMatch(/"db".*project shop \(on [^)]*alder/);
    await alder.sh('systemctl start docker');
    await served(shop.proxy, shop.plain, wiki.proxy, wiki.plain);
  });

  it('recover from restarts and crashes, also behind an nginx that resolves only once', async () => {
    // A container returns with a new MAC address. The host must learn it, and not only once its ARP entry has expired.
    await birch.sh('sysctl net.ipv4.neigh.hedgerow0.base_reachable_time_ms=3600000');
    await compose(birch, 'shop', 'restart app');
    await served(shop.proxy, shop.plain);
    await crash(birch, 'shop', 'app');
    await crash(birch, 'wiki', 'app');
    await awaitAll(site, [crash(alder, 'shop', 'db'), crash(birch, 'wiki', 'db')]);
    await served(shop.proxy, shop.plain, wiki.proxy, wiki.plain);
  });

  it("recover from a power cut of the backends' host, while nginx keeps running on the other", async () => {
    await cutPower(birch);
    await powerOn(birch);
    await recovered();
  });

  it('recover from redeploys, during which one project has no db and another has one', async () => {
    await compose(alder, 'shop', 'rm -sf db');
    await compose(birch, 'wiki', 'up -d --force-recreate app db');
    await served(wiki.proxy, wiki.plain);
    await awaitAll(site, [
      compose(birch, 'shop', 'down'),
      compose(alder, 'photos', 'up -d --force-recreate'),
      compose(birch, 'tracker', 'up -d --force-recreate'),
    ]);
    await awaitAll(site, [compose(birch, 'shop', 'up -d app'), compose(alder, 'shop', 'up -d db')]);
    await recovered();
  });

  it('use the replicas of a service on both hosts, and recover when they are removed', async () => {
    const sinceMs = performance.now();
    await awaitAll(site, [
      compose(birch, 'shop', 'up -d --scale app=2 app'),
      compose(alder, 'shop', 'up -d app'),
    ]);
    await expect.poll(() => shop.proxy.replicas(sinceMs)).toBe(3);
    await compose(alder, 'shop', 'rm -sf app');
    await compose(birch, 'shop', 'up -d --scale app=1 app');
    await recovered();
  });

  it('recover from a power cut of both hosts, after which nginx starts before its backends', async () => {
    await awaitAll(site, [cutPower(alder), cutPower(birch)]);
    await powerOn(alder);
    await untilNoProblems(site, async () =>
      (await alder.try('docker exec shop-proxy-1 true')).code === 0 ? [] : ['nginx does not run'],
    );
    await powerOn(birch);
    await served(shop.proxy, shop.plain, wiki.proxy, wiki.plain, ...stock);
  });

  it("are refused a client whose db could be another project's, which with the advised links reaches its own from its start", async () => {
    const job = `image: stack, command: [sh, -c, "ping -c 1 -W 1 db; exec httpd -f"], networks: [default, hedgerow]`;
    const deploy = (settings: string): string => `cd blog; echo '{services: {job: {${settings}}}}' |
      docker compose -f compose.yaml -f docker-compose.override.yml -f - up -d --no-deps job 2>&1`;
    const { stdout: refusal } = await alder.try(deploy(job));
    expect(refusal).toContain('in blog-job-1, "db" could lead to shop-db-1');
    expect(await alder.sh('docker logs blog-job-1')).toBe('');
    const links = /external_links: \[.*?\]/.exec(refusal)?.[0];
    await alder.sh(deploy(`${job}, ${links}`));
    const own = await alder.sh('docker exec blog-db-1 hostname -i');
    await expect.poll(() => alder.sh('docker logs blog-job-1')).toContain(`PING db (${own})`);
    await compose(alder, 'blog', 'stop db');
    expect(await plainDb(alder, 'blog-job-1')).toContain('bad address');
    await compose(alder, 'blog', 'start db');
  });

  it('split one project over both hosts, and move its database, as the Docker guide says', async () => {
    const guide = openPage('how-to/docker.md');
    const inNotes = (server: Server, script: string) => server.sh(`cd notes; ${script}`);
    const write = (server: Server, file: string, text: string) =>
      server.sh(`mkdir -p notes; echo ${shellQuote(text)} >notes/${file}`);
    const overrideOf = ({ name }: Server) => guide.file(`${name}:notes/compose.override.yaml`);
    const containers = (server: Server) =>
      inNotes(server, 'docker compose ps -a --format {{.Name}}');
    const expectDbOn = async (server: Server): Promise<void> => {
      const query = `docker compose exec -T app sh -c 'timeout 2 wget -qO- http://$DB_HOST/hostname'`;
      const hostname = await server.sh('docker exec notes-db-1 hostname');
      await expect.poll(() => inNotes(birch, query)).toBe(hostname);
    };
    const start = guide.after('On both hosts, run this in `notes`:');
    // As process 1, the server would ignore SIGTERM. Other projects on these hosts share an `app` and a `db`.
    const settings = ['stop_signal: SIGKILL', 'external_links: [notes-app-1:app, notes-db-1:db]'];
    for (const server of site.servers) {
      await write(
        server,
        'compose.yaml',
        guide.file('compose.yaml').replaceAll('restart:', [...settings, 'restart:'].join('\n    ')),
      );
      await write(server, 'compose.override.yaml', overrideOf(server));
      await inNotes(server, start);
    }
    await expectDbOn(alder);
    expect([await containers(alder), await containers(birch)]).toEqual([
      'notes-db-1',
      'notes-app-1',
    ]);

    // On birch, the wiki shares a db too.
    await expect.poll(() => plainDb(birch, 'notes-app-1')).toContain('bad address');

    // A stray, empty copy does not take the name from the running application.
    await inNotes(birch, 'docker compose up -d --scale db=1');
    await expect.poll(() => warnings(birch)).toMatch(/db\.notes.*get the copy on alder/);
    await expectDbOn(alder);
    await inNotes(birch, 'docker compose rm -sf db');
    await expect.poll(() => warnings(birch)).not.toContain('db.notes');

    await alder.sh(
      `docker exec notes-db-1 sh -c 'echo kept >/data/row; chown 999:998 /data /data/row'`,
    );

    await inNotes(alder, guide.after('and pack its volume:'));
    await inNotes(birch, `echo ${await inNotes(alder, 'base64 -w0 db.tar')} | base64 -d >db.tar`);
    const off = '    deploy: {replicas: 0}\n';
    await write(birch, 'compose.override.yaml', overrideOf(birch).replace(off, ''));
    await write(
      alder,
      'compose.override.yaml',
      overrideOf(alder).replace('  db:\n', `  db:\n${off}`),
    );
    await inNotes(birch, guide.after('before the database first starts:'));
    await inNotes(alder, guide.after('which keeps its volume:'));
    expect(await containers(alder)).toBe('');
    await inNotes(alder, start);
    expect(await containers(alder)).toBe('');
    await expectDbOn(birch);
    const data = `docker exec notes-db-1 sh -c 'cat /data/row; stat -c %u:%g /data /data/row'`;
    expect(await birch.sh(data)).toBe('kept\n999:998\n999:998');
    for (const server of site.servers) expect(await warnings(server)).not.toContain('db.notes');
    expect(guide.untyped()).toEqual([]);
  });

  it('resolve a service that has a volume and runs on both hosts to the local copy, in Docker and Podman', async () => {
    // Only one copy of each has the volume, so that each runtime must report it.
    const start = (runtime: string, name: string, options = ''): string =>
      `${runtime} run -d --name ${name}-$(hostname) --network hedgerow --network-alias ${name} ${options} busybox httpd -f`;
    await awaitAll(site, [
      alder.sh(`${start('docker', 'ledger', '-v /data')}; ${start('docker', 'queue')}`),
      birch.sh(`${start('docker', 'ledger')}; ${start('podman', 'queue', '-v /data')}`),
    ]);
    // A second installation under the same name has its own private database.
    await deployStandardProject(birch, 'blog');
    for (const server of site.servers)
      for (const name of ['ledger', 'queue', 'web.blog'].map(
        (each) => `${each}.hedgerow.internal`,
      )) {
        await expect.poll(() => warnings(server)).toContain(`${name} keeps its data in a volume`);
        const row = new RegExp(`${name} +(\\S+) +${server.name} `);
        const own = row.exec(await server.sh('hedgerow names'))?.[1];
        await expect
          .poll(() => server.sh(`getent ahostsv4 ${name} | cut -d' ' -f1 | sort -u`))
          .toBe(own);
      }
  });

  it.each([
    ['docker', 'ledger', 0],
    ['podman', 'queue', 1],
  ])(
    'do not fail over from a stopped %s copy of such a service until it is removed, even after an agent restart',
    async (runtime, name, at) => {
      const server = site.servers[at] as Server;
      const container = `${name}-${server.name}`;
      const lookup = async () =>
        (await server.try(`getent ahostsv4 ${name}.hedgerow.internal`)).stdout;
      const ownCopy = await lookup();
      await server.sh(`${runtime} stop -t 0 ${container}; systemctl restart hedgerow`);
      await expect.poll(() => server.sh('hedgerow status')).toContain(`${runtime} rm ${container}`);
      // dnsmasq serves the stopped copy's address until it has read the new hosts file.
      await expect.poll(lookup).not.toBe(ownCopy);
      expect(await lookup()).toBe('');
      await server.sh(`${runtime} rm ${container}`);
      await expect.poll(lookup).not.toBe('');
    },
  );
});
