import { must } from '@hedgerow/core';
import { formatAddress, parseAddress, prefixOf } from '@hedgerow/core/address';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { describe, expect, it } from 'vitest';
import { type NeighbourEntry, type NeighbourTable, targetOf } from './kernel.ts';
import { sharedLinks } from './links.ts';
import { formatMachines, type Machine, parseMachines, retentionMs } from './machines.ts';
import { type AddressUsage, createSurvey, type LanFindings, maxProbes } from './survey.ts';

const [printer, container, router] = [
  '00:1b:a9:00:00:01',
  '0a:58:00:00:00:02',
  '00:00:5e:00:53:01',
];
const addressOf = (text: string) => must(parseAddress(text));

/** A LAN, and a kernel that resolves addresses on it at once. */
function fakeLan() {
  const lan = {
    answers: new Map<string, string>(),
    proxy: undefined as string | undefined,
    table: new Map<string, Pick<NeighbourEntry, 'mac' | 'state'>>(),
    mayReconfirm: true,
    processes: 0,
    resolved: [] as string[],
  };
  const answerOf = (text: string): string | undefined => lan.answers.get(text) ?? lan.proxy;
  const kernel: NeighbourTable = {
    arp: () =>
      [...lan.table]
        .filter(([text]) => !text.includes(':'))
        .map(
          ([text, { mac, state }]) => `${text} 0x1 0x${state === 'static' ? 6 : 2} ${mac} * eth0`,
        )
        .join('\n'),
    async table() {
      lan.processes += 1;
      return [...lan.table].map(([text, rest]) => ({
        ...targetOf(addressOf(text), 'eth0'),
        ...rest,
      }));
    },
    async reconfirm(targets) {
      lan.processes += 1;
      for (const { text } of lan.mayReconfirm ? targets : []) {
        const mac = answerOf(text);
        if (mac === undefined || mac !== lan.table.get(text)?.mac) lan.table.delete(text);
        else lan.table.set(text, { mac, state: 'reachable' });
      }
      return lan.mayReconfirm;
    },
    resolve(targets) {
      for (const { text } of targets) {
        lan.resolved.push(text);
        const mac = answerOf(text);
        if (mac !== undefined) lan.table.set(text, { mac, state: 'reachable' });
      }
    },
  };
  return { lan, kernel };
}

function host({
  prefix = '192.0.2.0/24',
  remembered = [] as readonly Machine[],
  isUnused = false,
} = {}) {
  const { lan, kernel } = fakeLan();
  const network = {
    device: 'eth0',
    isBridge: false,
    address: prefixOf(prefix),
    prefix: prefixOf(prefix),
  };
  const near = { networks: [network], addresses: [], routers: [] };
  const links = sharedLinks([must(parsePoolSpec(`lan=${prefix}`))], near);
  const standings = new Map<string, AddressUsage>();
  const macs = new Map<string, readonly string[]>();
  let nowMs = 1e12;
  let findings: LanFindings = { machines: [], proxies: [] };
  const survey = createSurvey(
    {
      kernel,
      links: () => links,
      usageLookup: () => (_, address) => standings.get(formatAddress(address)) ?? 'free',
      macsOf: async (_, address) => macs.get(formatAddress(address)),
      nowMs: () => nowMs,
      sleep: async (ms) => {
        nowMs += ms;
      },
      onFindings: (found) => {
        findings = found;
      },
    },
    remembered,
    isUnused,
  );
  /** Looks after each step, and returns the withheld addresses. */
  async function after(ms: number, stepMs = 1_000): Promise<readonly string[]> {
    for (let left = ms; left > 0; left -= stepMs) {
      nowMs += stepMs;
      await survey.scan(false);
    }
    return findings.machines.map(({ text }) => text);
  }
  function talkTo(text: string, mac: string): void {
    lan.answers.set(text, mac);
    lan.table.set(text, { mac, state: 'cached' });
  }
  return { lan, survey, standings, macs, after, talkTo, findings: () => findings };
}

describe.each([
  ['192.0.2.0/24', '192.0.2.3'],
  ['2001:db8::/64', '2001:db8::3'],
])('the LAN survey of %s', (prefix, address) => {
  it('withholds the address of a machine that answers, until a day after its last answer', async () => {
    const { lan, after, talkTo } = host({ prefix });
    talkTo(address, printer);
    expect(await after(1_000)).toEqual([address]);
    await after(3_000);
    lan.table.clear();
    expect(await after(2 * retentionMs, 600_000)).toEqual([address]);
    lan.table.clear();
    lan.answers.clear();
    expect(await after(retentionMs - 2 * 3_600_000, 600_000)).toEqual([address]);
    expect(await after(4 * 3_600_000, 600_000)).toEqual([]);
  });

  it.each(['cached', 'reachable'] as const)(
    'withholds no address for the %s neighbour entry of a container that has ended',
    async (state) => {
      const { lan, after } = host({ prefix });
      lan.table.set(address, { mac: container, state });
      for (let second = 0; second < 12; second++) expect(await after(1_000)).toEqual([]);
    },
  );

  it('finds a machine without a neighbour entry only by probing', async () => {
    const { lan, survey, after } = host({ prefix });
    lan.answers.set(address, printer);
    expect(await after(20_000)).toEqual([]);
    expect(lan.resolved).toEqual([]);
    survey.probe('lan', prefixOf(prefix.replace('/24', '/28').replace('/64', '/124')));
    expect(await after(1_000)).toEqual([address]);
  });
});

it('the LAN survey stops withholding an address whose container answered only briefly after its release', async () => {
  const { lan, after, talkTo } = host();
  talkTo('192.0.2.3', container);
  expect(await after(1_000)).toEqual(['192.0.2.3']);
  lan.answers.clear();
  expect(await after(8_000)).toEqual([]);
});

it('the LAN survey ignores the containers of this and other nodes, and starts no process while idle', async () => {
  const { lan, standings, macs, after, talkTo } = host();
  standings.set('192.0.2.3', 'allocated').set('192.0.2.4', 'allocated').set('192.0.2.5', 'other');
  macs.set('192.0.2.3', [container]);
  for (const last of [3, 4, 5]) talkTo(`192.0.2.${last}`, container);
  expect(await after(600_000)).toEqual([]);
  expect(lan.processes).toBe(0);
});

it("the LAN survey reports a machine with a container's address, but not the stale entry of an earlier container", async () => {
  const { lan, standings, macs, after, talkTo } = host();
  for (const text of ['192.0.2.3', '192.0.2.4']) {
    standings.set(text, 'allocated');
    macs.set(text, [container]);
  }
  talkTo('192.0.2.3', printer);
  lan.table.set('192.0.2.4', { mac: '0a:58:00:00:00:09', state: 'reachable' });
  expect(await after(10_000)).toEqual(['192.0.2.3']);
});

it('the LAN survey finds a machine once a container with the same address and an unknown MAC has ended', async () => {
  const { standings, after, talkTo } = host();
  standings.set('192.0.2.3', 'allocated');
  talkTo('192.0.2.3', printer);
  expect(await after(5_000)).toEqual([]);
  standings.clear();
  expect(await after(10_000)).toEqual(['192.0.2.3']);
});

it('the LAN survey drops a machine whose address moves to another node', async () => {
  const { standings, after, talkTo } = host();
  talkTo('192.0.2.3', printer);
  expect(await after(5_000)).toEqual(['192.0.2.3']);
  standings.set('192.0.2.3', 'other');
  expect(await after(10_000)).toEqual([]);
});

it('at the first start, the LAN survey trusts a neighbour entry that does not answer, and keeps it across a restart', async () => {
  const first = host({ isUnused: true });
  first.lan.table.set('192.0.2.3', { mac: printer, state: 'cached' });
  expect(await first.after(10_000)).toEqual(['192.0.2.3']);
  const remembered = parseMachines(formatMachines(first.findings().machines)) ?? [];
  expect(remembered).toEqual(first.findings().machines);
  const second = host({ remembered });
  expect(await second.after(60_000)).toEqual(['192.0.2.3']);
  second.survey.forget('192.0.2.3');
  expect(await second.after(1_000)).toEqual([]);
  expect(parseMachines('[{"text":3}]')).toBeUndefined();
});

it('the LAN survey withholds the address of a static neighbour entry while it exists, and never changes the entry', async () => {
  const { lan, after } = host();
  lan.table.set('192.0.2.3', { mac: printer, state: 'static' });
  expect(await after(30_000)).toEqual(['192.0.2.3']);
  expect(lan.processes).toBe(0);
  lan.table.clear();
  expect(await after(1_000)).toEqual([]);
});

it('the LAN survey distinguishes proxy ARP from a machine with many addresses', async () => {
  const aliases = Array.from({ length: 20 }, (_, at) => `192.0.2.${at + 2}`);
  const server = host();
  for (const text of aliases) server.talkTo(text, printer);
  expect(await server.after(10_000)).toEqual(aliases);
  const proxied = host();
  proxied.lan.proxy = router;
  for (const text of aliases) proxied.talkTo(text, router);
  proxied.talkTo('192.0.2.16', printer);
  expect(await proxied.after(3_000)).toEqual(['192.0.2.16']);
  expect(proxied.findings().proxies).toEqual([{ pool: 'lan', device: 'eth0', mac: router }]);
});

it("without the right to reconfirm entries, the LAN survey withholds a short-lived entry's address only while it exists", async () => {
  const { lan, after } = host();
  lan.mayReconfirm = false;
  lan.table.set('192.0.2.3', { mac: container, state: 'reachable' });
  expect(await after(50_000)).toEqual(['192.0.2.3']);
  lan.table.clear();
  expect(await after(8_000)).toEqual([]);
});

it('the LAN survey limits concurrent probes, and sends the remaining ones later', async () => {
  const { lan, survey, after } = host({ prefix: '10.1.0.0/16' });
  lan.answers.set('10.1.2.9', printer);
  for (const third of [0, 1, 2]) survey.probe('lan', prefixOf(`10.1.${third}.0/24`));
  expect(await after(3_000)).toEqual([]);
  expect(lan.resolved.filter((text) => /^10\.1\.[0-2]\./.test(text))).toHaveLength(maxProbes);
  expect(await after(15_000)).toEqual(['10.1.2.9']);
});

it('the LAN survey remembers a machine for a day while this host is off its network', async () => {
  const seen = { pool: 'lan', mac: printer, seenAtMs: 1e12 };
  const remembered = [{ ...targetOf(addressOf('192.0.2.3'), 'eth0'), ...seen }];
  const { after } = host({ prefix: '203.0.113.0/24', remembered });
  expect(await after(retentionMs - 3_600_000, 600_000)).toEqual(['192.0.2.3']);
  expect(await after(2 * 3_600_000, 600_000)).toEqual([]);
});

it('the LAN survey withholds the address of a cached neighbour entry that it may not reconfirm', async () => {
  const { lan, after } = host();
  lan.mayReconfirm = false;
  lan.table.set('192.0.2.3', { mac: printer, state: 'cached' });
  expect(await after(1_000)).toEqual(['192.0.2.3']);
});

it('the LAN survey does not assume proxy ARP unless a machine answers for every sampled address', async () => {
  const { after, talkTo, findings } = host();
  const controls = [16, 48, 80, 112, 144, 176, 208].map((last) => `192.0.2.${last}`);
  for (const text of controls) talkTo(text, printer);
  expect(await after(5_000)).toEqual(controls);
  expect(findings().proxies).toEqual([]);
});
