// Replays netavark's calls to the Podman driver. podman5.soak.test.ts uses a real Podman.

import { expect, it } from 'vitest';
import { logLines } from '../support/logLines.ts';
import { listAllocations } from './callerSetup.ts';
import { describeCaller, expectNoAllocations } from './contract.ts';
import { createNetavark, type Netavark, networkDefinition, setupRequest } from './netavark.ts';

let netavark: Netavark;

describeCaller(
  "netavark's calls, replayed",
  {
    binaries: ['ptp', 'iptables', 'nft'],
    pools: ['default', 'default6'],
    create: async (setting, cleanup) => {
      netavark = await createNetavark(setting, cleanup);
      return netavark;
    },
  },
  (stage) => {
    const call: Netavark['call'] = (...said) => netavark.call(...said);
    /** The masquerade rules. */
    async function masked(): Promise<string> {
      return (await stage().setting.host.must('nft', ['list', 'table', 'inet', 'hedgerow'])).stdout;
    }

    it("create a network with Podman's own IPAM and DNS turned off", async () => {
      const made = await call(['create'], networkDefinition);
      const kept = { ...networkDefinition, dns_enabled: false, ipam_options: { driver: 'none' } };
      expect(made).toEqual({ code: 0, answer: kept });
      const refused = await call(['create'], {
        ...networkDefinition,
        options: { pools: 'none-such' },
      });
      expect(refused).toMatchObject({
        code: 1,
        answer: { error: expect.stringContaining('none-such') },
      });
    });

    it('connect a container with its requested address, MAC and ports, and disconnect it', async () => {
      const { setting } = stage();
      const { host } = setting;
      await host.must('ip', ['netns', 'add', 'web']);
      const ports = [
        { container_port: 80, host_ip: '', host_port: 8080, protocol: 'tcp', range: 1 },
      ];
      const wish = {
        static_ips: ['10.244.0.77'],
        static_mac: '02:00:00:00:00:07',
        aliases: ['web'],
      };
      const said = setupRequest('web', { ...wish, interface_name: 'eth0' }, ports);
      const { answer } = await call(['setup', '/run/netns/web'], said);
      expect(answer).toEqual({
        dns_search_domains: [],
        dns_server_ips: [],
        interfaces: {
          eth0: {
            mac_address: '02:00:00:00:00:07',
            subnets: [
              { ipnet: '10.244.0.77/16', gateway: '10.244.0.1' },
              { ipnet: expect.stringMatching(/^fd00:244::.*\/64$/), gateway: 'fd00:244::1' },
            ],
          },
        },
      });
      // A second call takes nothing from the container that runs.
      const again = await call(['setup', '/run/netns/web'], said);
      expect(again).toMatchObject({
        code: 1,
        answer: { error: expect.stringContaining('already has') },
      });
      expect(await listAllocations(setting)).toHaveLength(2);
      const rules = await host.must('iptables', ['-t', 'nat', '-S']);
      expect(rules.stdout).toContain('--to-destination 10.244.0.77:80');
      expect(await masked()).toContain('10.244.0.77 comment');
      expect((await setting.node.cli('addr', 'show', '10.244.0.77')).stdout).toMatch(/pod +web/);
      for (const _ of ['once', 'again']) {
        expect(await call(['teardown', '/run/netns/web'], said)).toEqual({
          code: 0,
          answer: undefined,
        });
      }
      expect((await host.must('iptables', ['-t', 'nat', '-S'])).stdout).not.toContain(
        '10.244.0.77',
      );
      await expectNoAllocations(setting);
      await expect
        .poll(() => logLines(setting.node, 'address', '10.244.0.77').slice(-2))
        .toMatchObject([
          { code: 'allocated', name: 'web' },
          { code: 'released', name: 'web' },
        ]);
      expect(
        logLines(setting.node, 'address', '10.244.0.77').filter((line) => 'inferred' in line),
      ).toEqual([]);
      await host.must('ip', ['netns', 'del', 'web']);
      expect((await call(['teardown', '/run/netns/web'], said)).code).toBe(0);
    });

    it('leave no address allocated after a setup that failed midway', async () => {
      const { setting } = stage();
      await setting.host.must('ip', ['netns', 'add', 'half']);
      const ports = [{ container_port: 80, host_ip: '', host_port: 0, protocol: 'tcp', range: 1 }];
      const { code, answer } = await call(
        ['setup', '/run/netns/half'],
        setupRequest('half', { interface_name: 'eth0' }, ports),
      );
      expect({ code, answer }).toEqual({
        code: 1,
        answer: { error: expect.stringMatching(/^portmap: .*port/) },
      });
      await expectNoAllocations(setting);
    });

    it('leave a running container unchanged if connecting a second network fails', async () => {
      const { setting } = stage();
      const ip = async (...words: string[]) =>
        (await setting.host.must('ip', ['-n', 'two', ...words])).stdout;
      await setting.host.must('ip', ['netns', 'add', 'two']);
      const first = setupRequest('two');
      expect((await call(['setup', '/run/netns/two'], first)).code).toBe(0);
      const before = [await ip('-o', 'link'), await ip('route')];
      // Its gateway is the same one, and the container has a route there.
      const { network, ...more } = setupRequest('two', { interface_name: 'eth1' });
      const second = { ...more, network: { ...(network as object), name: 'other' } };
      expect(await call(['setup', '/run/netns/two'], second)).toMatchObject({
        code: 1,
        answer: { error: expect.stringMatching(/^ptp: .*file exists/) },
      });
      expect([await ip('-o', 'link'), await ip('route')]).toEqual(before);
      expect(await listAllocations(setting)).toHaveLength(2);
      expect((await call(['teardown', '/run/netns/two'], first)).code).toBe(0);
      await expectNoAllocations(setting);
    });

    it('let a container on a bridge reach its own published port', async () => {
      const { host } = stage().setting;
      const ports = [
        { container_port: 80, host_ip: '', host_port: 8080, protocol: 'tcp', range: 1 },
      ];
      const { network, ...more } = setupRequest('own', { interface_name: 'eth0' }, ports);
      const bridge = { network_interface: 'pods0', options: { type: 'bridge', pools: 'default' } };
      const said = { ...more, network: { ...(network as object), ...bridge } };
      // With br_netfilter, which Docker loads, the packets must return through the same port of the bridge.
      await host.must('sh', [
        '-c',
        'sysctl -qew net.bridge.bridge-nf-call-iptables=1 && ip netns add own',
      ]);
      expect((await call(['setup', '/run/netns/own'], said)).code).toBe(0);
      const fetch = `busybox httpd -f -h /etc & trap "kill $!" EXIT
        timeout 30 sh -c 'until busybox wget -Y off -qO /dev/null http://10.244.0.1:8080/passwd; do sleep 0.1; done'`;
      await host.must('ip', ['netns', 'exec', 'own', 'sh', '-c', fetch]);
      expect((await call(['teardown', '/run/netns/own'], said)).code).toBe(0);
      await host.must('ip', ['link', 'delete', 'pods0']);
    });

    it('are refused for rootless Podman', async () => {
      const env = { _CONTAINERS_USERNS_CONFIGURED: 'done' };
      const { answer } = await call(['create'], networkDefinition, env);
      expect(answer).toEqual({ error: expect.stringContaining('Run podman as root') });
    });
  },
);
