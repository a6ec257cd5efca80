// Real agents, dnsmasq and iptables resolve the names of containers in both families. The tests share the cluster, in order.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { isSoak } from '../support/sample.ts';
import { shellIn } from '../support/subnets.ts';
import { resolveIn, startDatabase, turnNamesOn } from './namedCluster.ts';
import {
  createRoutedCluster,
  doctor,
  type Member,
  type Pod,
  type RoutedCluster,
  restart,
  startPod,
} from './routedCluster.ts';

const binaries = ['ptp', 'nft', 'iptables', 'dnsmasq', 'busybox', 'setpriv'];
/** Shorter than the agent's periodic refresh of names (120 s), which would hide a missed event. */
const patience = { timeout: 60_000, interval: 250 };
const timeout = 300_000;

describe.skipIf(requires({ root: true, netns: true, binaries }))('DNS', { timeout }, () => {
  const cleanup = createCleanup();
  let cluster: RoutedCluster;
  let a: Member;
  let b: Member;
  let db: Pod;
  const expectDb = (...lookup: Parameters<typeof resolveIn>): Promise<void> =>
    expect.poll(() => resolveIn(...lookup), patience).toEqual(db.addresses);

  beforeAll(async () => {
    cluster = await createRoutedCluster(cleanup, 'vxlan');
    [a, b] = cluster.members;
    for (const member of [a, b]) await turnNamesOn(cleanup, cluster, member);
    db = await startPod(cluster, b, { runtimeConfig: { aliases: { pods: ['Store'] } } }, 'db');
  }, timeout);
  afterAll(() => cleanup.run());

  it('resolves container names and aliases, on hosts and in containers', async () => {
    for (const server of ['127.0.0.1', '::1']) await expectDb(a.host, 'db.lab', server);
    const web = await startPod(cluster, a);
    for (const server of db.addresses) await expectDb(web, 'store', server);
    expect(await doctor(a)).toContain('names of containers resolve from this host');
  });

  if (isSoak())
    it('warns for as long as a container has an invalid name', async () => {
      const status = async (): Promise<string> => JSON.stringify(await b.agent.status());
      const pod = await startPod(cluster, b, {}, 'x'.repeat(64));
      await expect.poll(status, patience).toContain('is not valid in DNS');
      await pod.remove();
      await expect.poll(status, patience).not.toContain('is not valid in DNS');
    });

  if (isSoak())
    it('answers queries in any letter case, and for very long names', async () => {
      await expectDb(a.host, 'STORE');
      const long = `${'x'.repeat(57)}.`.repeat(4);
      const ask = (name: string) =>
        shellIn(a.host, `busybox nslookup -type=a ${name} 127.0.0.1 2>&1 || :`);
      expect(await ask(`${long}HedgeRow.INTERNAL`)).toContain('NXDOMAIN');
    });

  if (isSoak())
    it('works from a ruleset that nft has saved and loaded, which the agent then takes over', async () => {
      const file = `${cluster.home}/saved.nft`;
      await a.agent.stop();
      await shellIn(a.host, `nft list ruleset >${file}; nft flush ruleset; nft -f ${file}`);
      await expectDb(a.host, 'store');
      await restart(a, 'vxlan', '--forwarding', 'on', '--dns', 'on');
      await expect.poll(() => shellIn(a.host, 'iptables-save'), patience).toContain('MASQUERADE');
    });

  if (isSoak())
    it('works again after a ruleset is loaded in which its rules have the right comments but the wrong content', async () => {
      // Some versions of nft print the offsets of these rules wrongly.
      const file = `${cluster.home}/misprinted.nft`;
      await shellIn(
        a.host,
        `{ echo flush ruleset; nft list ruleset | sed '/zone set/s/@th,/@nh,/g'; } >${file}`,
      );
      await shellIn(a.host, `nft -f ${file}`);
      await expectDb(a.host, 'store');
      await a.agent.stop();
      await shellIn(a.host, `nft -f ${file}`);
      expect(await shellIn(a.host, 'nft list ruleset')).toContain('@nh,');
      await restart(a, 'vxlan', '--forwarding', 'on', '--dns', 'on');
      await expectDb(a.host, 'store');
    });

  it('works again after a flush of the firewall', async () => {
    await shellIn(a.host, 'nft flush ruleset');
    await expectDb(a.host, 'store');
  });

  if (isSoak())
    it('works again for a client that kept its socket while the redirect rule was missing', async () => {
      // Each run uses the same source port, as nginx's resolver does, and so the same conntrack entry.
      const program = `const socket = require("dgram").createSocket("udp4").bind(40053);
      const query = Buffer.from("\\0\\x01\\0\\0\\0\\x01\\0\\0\\0\\0\\0\\0\\x05store\\x08hedgerow\\x08internal\\0\\0\\x01\\0\\x01");
      socket.on("message", () => console.log("answered")).send(query, 53, "127.0.0.1");
      setTimeout(() => socket.close(), 1000);`;
      const ask = (): Promise<string> => shellIn(a.host, `${process.execPath} -e '${program}'`);
      await a.agent.stop();
      await shellIn(a.host, 'nft flush ruleset; iptables -w -t nat -A OUTPUT -p sctp -j REDIRECT');
      expect(await ask()).not.toContain('answered');
      await restart(a, 'vxlan', '--forwarding', 'on', '--dns', 'on');
      await expect.poll(ask, patience).toContain('answered');
    });

  it("still resolves another host's names after a restart, while that host's agent is down", async () => {
    await b.agent.stop();
    await restart(a, 'vxlan', '--forwarding', 'on', '--dns', 'on');
    await expectDb(a.host, 'store');
  });

  it("drops a host's names and firewall rules when that host sets --dns off", async () => {
    await restart(b, 'vxlan', '--forwarding', 'on', '--dns', 'off');
    await expect.poll(() => resolveIn(a.host, 'store'), patience).toEqual([]);
    await expect
      .poll(() => shellIn(b.host, 'nft list ruleset'), patience)
      .not.toMatch(/dport (47)?53/);
  });

  it('is not served before the firewall rules close the port to other machines', async () => {
    const [, , c] = cluster.members;
    const hosts = `${c.node.place.runDir}/dns/hosts`;
    const [bin, seen] = [`${cluster.home}/slow`, `${cluster.home}/seen`];
    mkdirSync(bin);
    // The rules take a while, as at a boot. dnsmasq starts as soon as the directory exists.
    const script = `#!/bin/sh\nsleep 2; ls -d ${hosts} >>${seen} 2>&1; PATH=\${PATH#*:} exec iptables-restore "$@"`;
    writeFileSync(`${bin}/iptables-restore`, script, { mode: 0o755 });
    vi.stubEnv('PATH', `${bin}:${process.env['PATH']}`);
    await restart(c, 'vxlan', '--dns', 'on').finally(() => vi.unstubAllEnvs());
    expect(readFileSync(seen, 'utf8')).toContain('No such file');
    await expect.poll(() => existsSync(hosts), patience).toBe(true);
  });

  it('drops the name of a container that ended during a restart, without waiting for the firewall rules', async () => {
    const [bin, resume] = [`${cluster.home}/held`, `${cluster.home}/resume`];
    const pod = await startPod(cluster, a, {}, 'brief');
    await expect.poll(() => resolveIn(a.host, 'brief.lab'), patience).toEqual(pod.addresses);
    await a.agent.stop();
    await pod.remove();
    mkdirSync(bin);
    const script = `#!/bin/sh\nuntil [ -e ${resume} ]; do sleep 0.1; done; PATH=\${PATH#*:} exec $(basename $0) "$@"`;
    for (const tool of ['nft', 'iptables-save'])
      writeFileSync(`${bin}/${tool}`, script, { mode: 0o755 });
    vi.stubEnv('PATH', `${bin}:${process.env['PATH']}`);
    const restarted = restart(a, 'vxlan', '--forwarding', 'on', '--dns', 'on');
    try {
      await expect.poll(() => resolveIn(a.host, 'brief.lab'), patience).toEqual([]);
    } finally {
      vi.unstubAllEnvs();
      writeFileSync(resume, '');
      await restarted;
    }
  });

  it('is reported as failing by doctor while dnsmasq does not run', async () => {
    const [, , c] = cluster.members;
    expect(await doctor(c)).toContain('a lookup in hedgerow.internal from this host failed');
  });

  it("does not move a third host's clients from a stopped database to another copy until the first is removed", async () => {
    const [, , c] = cluster.members;
    const restartAgent = (member: Member) =>
      restart(member, 'vxlan', '--forwarding', 'on', '--dns', 'on');
    const status = async (): Promise<string> => JSON.stringify(await a.agent.status());
    const lookup = () => resolveIn(a.host, 'db.shop');
    await restartAgent(b);
    const original = await startDatabase(cluster, b);
    await expect.poll(lookup, patience).toEqual(original.addresses);
    const leftover = await startDatabase(cluster, c);
    // A host remembers its copy through a reboot only once it has seen the other one.
    for (const { agent } of cluster.members)
      await expect
        .poll(async () => JSON.stringify(await agent.status()), patience)
        .toContain('keeps its data in a volume');

    original.list('stopped');
    await expect.poll(status, patience).toContain('docker start shop-db-1');
    await expect.poll(lookup, patience).toEqual([]);
    original.list('before Docker starts');
    for (const member of [b, a]) await restartAgent(member);
    await expect.poll(status, patience).toContain('docker start shop-db-1');
    expect(await lookup()).toEqual([]);
    original.list('removed');
    await expect.poll(lookup, patience).toEqual(leftover.addresses);
  });
});
