import { expect, it } from 'vitest';
import type { Facts } from '../../../cli/doctor/facts.ts';
import { parseIptables } from '../firewall/iptables.ts';
import { checkPackets } from './check.ts';

/** Judges a host with these rules, whose gateway answers only the host. */
function judge(rules: string, label = 'FORWARD'): unknown {
  const egress = { outcome: 'answers-only-host', gateway: '192.0.2.1', device: 'eth0' };
  const paths = [{ source: '10.244.0.2', hasDefaultRoute: true, members: [], egress }];
  const facts = {
    pools: [{ prefix: '10.244.0.0/16' }],
    firewall: [{ ...parseIptables('iptables', rules), label }],
    packets: [{ label: 'pods', paths }],
  };
  return checkPackets(facts as unknown as Facts)[0];
}

it.each([
  '-A FORWARD -d 192.0.2.1/32 -j DROP',
  '-N DOCKER-USER\n-A FORWARD -j DOCKER-USER\n-A DOCKER-USER -s 10.244.0.0/16 -d 192.0.2.0/24 -j REJECT',
])("doctor only warns if the host's gateway is blocked by %j", (rules) => {
  expect(judge(rules)).toMatchObject({ cause: 'gateway-blocked', level: 'warning' });
});

it.each([
  '-P FORWARD ACCEPT',
  '-A FORWARD -o eth0 -j DROP',
  '-A FORWARD ! -d 10.244.0.0/16 -j DROP',
  '-A FORWARD -d 198.51.100.0/24 -j DROP',
])('doctor reports a problem if containers have no outbound connectivity with %j', (rules) => {
  expect(judge(rules)).toMatchObject({ cause: 'no-way-out', level: 'problem' });
});

it.each([
  ['filter_FWD_public', '--zone=trusted --change-source=10.244.0.0/16'],
  ['filter_FWD_policy_hedgerow12ab34-out_allow', '--policy=hedgerow12ab34-out --set-priority'],
])(
  "doctor's firewalld advice does not put a pool into a second zone, with the chain %s",
  (chain, advice) => {
    const rules = `-P FORWARD DROP\n-N ${chain}`;
    expect(judge(rules, 'inet firewalld filter_FORWARD')).toMatchObject({
      todo: expect.stringContaining(advice),
    });
  },
);

it.each([
  ['-d 10.244.0.0/16 -j DROP', /: iptables -D DOCKER-USER -d 10.244.0.0\/16 -j DROP$/],
  ['-i eth0 -j DROP', /^check whether the rule "-i eth0 -j DROP" in the chain DOCKER-USER/],
])("doctor names the user's rule %s instead of advising a bypass", (rule, advice) => {
  const rules = `-N DOCKER-USER\n-A FORWARD -j DOCKER-USER\n-A DOCKER-USER ${rule}`;
  expect(judge(rules)).toMatchObject({ todo: expect.stringMatching(advice) });
});

it('doctor warns that a reload of firewalld drops runtime-only rules', () => {
  const rules = '-P FORWARD DROP\n-N filter_FWD_policy_hedgerow12ab34-out_allow';
  expect(judge(rules, 'inet firewalld filter_FORWARD')).toMatchObject({
    todo: expect.stringMatching(/once .*runtime-only rules.*--reload$/),
  });
});
