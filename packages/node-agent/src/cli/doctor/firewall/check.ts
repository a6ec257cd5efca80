/** Does the firewall forward packets between containers? Docker sets the policy of FORWARD to DROP when it enables forwarding. */
import { prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/pool';
import type { Facts } from '../facts.ts';
import { type Finding, fine, problem, skipped, warning } from '../findings.ts';
import { type ForwardChain, fateOf } from './chains.ts';

/** One finding for each routed pool and each chain that drops its packets. */
export function checkFirewall({ firewall, pools }: Facts): readonly Finding[] {
  const routed = pools.filter(({ routes }) => routes !== 'none');
  if (routed.length === 0) return [];
  if (firewall === undefined)
    return [skipped('skipped: reading the firewall needs root, and iptables or nft')];
  const findings = routed.flatMap((pool) => firewall.flatMap((chain) => judge(chain, pool)));
  return findings.length > 0 ? findings : [fine('the firewall forwards packets within the pools')];
}

function judge(chain: ForwardChain, { name, prefix: text }: Pool): readonly Finding[] {
  const prefix = prefixOf(text);
  const fate = chain.families.includes(prefix.family) ? fateOf(chain, prefix) : 'accepted';
  if (fate === 'accepted') return [];
  const { program, label, policy } = chain;
  const where = `the chain ${label} of ${program}${policy === 'drop' ? ' (policy DROP)' : ''}`;
  const drops = `${where} drops packets of pool ${name}`;
  const ip = prefix.family === 4 ? 'ip' : 'ip6';
  const command =
    program === 'nft'
      ? `nft insert rule ${label} ${ip} saddr ${text} ${ip} daddr ${text} accept`
      : `${program} -I FORWARD -s ${text} -d ${text} -j ACCEPT`;
  const todo = `run this now and at each boot: ${command}`;
  if (fate === 'dropped')
    return [problem(`${drops}: its containers cannot reach those of other nodes`, todo)];
  const unless = 'unless a rule for certain interfaces, ports or addresses accepts them';
  return [warning(`${drops} ${unless}`, `if containers cannot reach other nodes, ${todo}`)];
}
