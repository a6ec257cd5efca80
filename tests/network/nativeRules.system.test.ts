// The agent's firewall code against real iptables and nft, beside rules that only nft understands and after a saved ruleset.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  checkSavedRulesets,
  unloadableRulesets,
} from '../../packages/node-agent/src/network/doctor/firewall/savedRuleset.ts';
import {
  applyState,
  desiredState,
  emptyState,
  type KernelAccess,
  type KernelState,
  type Outcome,
  realKernel,
} from '../../packages/node-agent/src/network/index.ts';
import { testInputs, testPools } from '../../packages/node-agent/src/network/testKernel.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addNamespace, type Namespace } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { createHome } from '../support/testNode.ts';

function stateOf(prefix: string): KernelState {
  const pools = testPools(`a=${prefix}`, 'b=10.8.0.0/16', 'six=fd00:9::/64');
  return desiredState(testInputs({ pools, options: { ...testInputs().options, dns: 'on' } }));
}

const [first, grown] = [stateOf('10.0.0.0/16'), stateOf('10.0.0.0/15')];
const empty = emptyState(
  grown.network,
  grown.pools.map((prefix) => ({ prefix })),
);

/** Some of these resemble or equal the agent's rules. */
const usersRules = `for program in iptables ip6tables; do
    $program -N DOCKER-USER; $program -N other; $program -t nat -N other
    $program -A FORWARD -j DOCKER-USER; $program -A FORWARD -j REJECT; $program -A INPUT -j other
    for chain in 'nat -A POSTROUTING' 'nat -A OUTPUT' 'raw -A PREROUTING' 'mangle -A FORWARD'; do $program -t $chain -p sctp; done
  done
  iptables -I FORWARD 2 -s 10.0.3.0/24 -m comment --comment mine -j ACCEPT
  iptables -I FORWARD 2 -s 10.0.0.0/16 -j ACCEPT
  iptables -I FORWARD 2 -s 10.8.0.0/16 -d 10.8.0.0/16 -m comment --comment mine -j ACCEPT
  iptables -I FORWARD 2 -d 10.0.0.0/16 -o eth7 -p sctp -j DROP`;

const oldMatch = `-m comment --comment hedgerowabcdef-first-0 -p udp --dport 53 -m string --algo kmp --icase --hex-string '|08|hedgerow|08|internal|00|'`;
const rulesOfRelease030 = `iptables -t raw -I PREROUTING -i docker0 ${oldMatch} -j CT --zone-orig 4711
  iptables -t nat -A OUTPUT ${oldMatch} -j REDIRECT --to-ports 4753`;

const shared = [
  'filter INPUT',
  'filter FORWARD',
  'filter DOCKER-USER',
  'nat POSTROUTING',
  'nat OUTPUT',
  'raw PREROUTING',
];
const needs = { root: true, netns: true, binaries: ['nft', 'iptables'] };

describe.skipIf(requires(needs))('the firewall rules', () => {
  let cleanup: Cleanup;
  let host: Namespace;
  let file: string;
  const kernel: KernelAccess = {
    ...realKernel,
    run: (program, args, input) =>
      realKernel.run('nsenter', [`--net=${host.path}`, program, ...args], input),
    readFile: () => '',
  };
  const sh = (script: string): Promise<string> => shellIn(host, script);
  const round = (state: KernelState): Promise<Outcome> =>
    applyState(state, kernel, ({ scope }) => scope === 'firewall');
  /** Lists the shared chains and the agent's. */
  async function chains(): Promise<string> {
    const ruleset = (await sh('nft -s list ruleset ip; nft -s list ruleset ip6')).replace(
      / +/g,
      ' ',
    );
    const listed = ruleset.split(/^table /m).flatMap((text) => {
      const [family, table] = text.split(' ');
      return [...text.matchAll(/^\tchain (\S+) .*?^\t}/gms)]
        .filter(([, name]) => name?.startsWith('hedgerow') || shared.includes(`${table} ${name}`))
        .map(([chain]) => `${family} ${table}${chain}`);
    });
    return listed.sort().join('\n');
  }

  /** Applies the state, checks that a second round writes nothing, and returns the chains. */
  async function settle(state: KernelState): Promise<string> {
    expect((await round(state)).failures).toEqual({});
    expect(await round(state)).toEqual({ failures: {}, written: {}, refusedRoutes: [] });
    return chains();
  }

  beforeEach(async () => {
    cleanup = createCleanup();
    host = await addNamespace(`hg-native-${process.pid}`, cleanup);
    file = `${createHome(cleanup)}/saved`;
    await sh(usersRules);
  });
  afterEach(() => cleanup.run());

  it.each([
    ['meta mark 0x7 masquerade', ['nat other']],
    ['meta mark set 0x7', ['mangle FORWARD']],
    ['ct mark 0x7 accept', shared],
    ['meta mark set 0x7', shared],
    ['meta mark { 0x6, 0x7 } drop', ['filter FORWARD']],
  ])('are unaffected by the native nft rule "%s" in %j', async (rule, places) => {
    const expected = await settle(grown);
    await round(empty);
    for (const place of places)
      await sh(`nft 'insert rule ip ${place} ${rule}; insert rule ip6 ${place} ${rule}'`);
    const before = await chains();
    await settle(first);
    expect((await settle(grown)).replace(/.* mark .*0x0*7\b.*\n/g, '')).toBe(expected);
    expect(await settle(empty)).toBe(before);
  });

  it('replace their outdated copies after nft loads a ruleset that was saved before a pool grew', async () => {
    const reboot = `nft list ruleset >${file}; nft flush ruleset; nft -f ${file}`;
    await sh(reboot);
    const before = await chains();
    const expected = await settle(grown);
    await round(empty);
    await settle(first);
    await sh(reboot);
    expect(await settle(grown)).toBe(expected);
    await sh(reboot);
    expect(await settle(empty)).toBe(before);
    expect(await sh('nft list ruleset')).not.toContain('hedgerow');
  });

  it('survive iptables-save and iptables-restore', async () => {
    const expected = await settle(first);
    await sh(`iptables-save >${file}; iptables-restore ${file}`);
    expect(await settle(first)).toBe(expected);
  });

  it("of 0.3.0 make a saved ruleset unloadable, which doctor's command repairs", async () => {
    const files = {
      read: (path: string) =>
        path === '/etc/nftables.conf' ? `include "${file}*"` : realKernel.readFile(path),
      list: () => ['saved'],
    };
    const masquerade = '-m addrtype --dst-type UNICAST -j MASQUERADE';
    const rules = `${rulesOfRelease030}; iptables -t nat -A POSTROUTING ${masquerade}`;
    await sh(
      `${rules}; ${rules.replaceAll('iptables', 'ip6tables')}; nft list ruleset >${file}; nft flush ruleset`,
    );
    await expect(sh(`nft -f ${file}`)).rejects.toThrow();
    const [finding] = checkSavedRulesets({ unloadableRulesets: unloadableRulesets(files) });
    await sh(`${finding?.todo?.replace('repair the file: ', '')}; nft -f ${file}`);
    expect(await chains()).toContain('eth7');
    expect(unloadableRulesets(files)).toEqual([]);
  });
});
