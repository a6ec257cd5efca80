/** Finds the command that lets a pool's packets through this host's firewall. */
import { prefixOf } from '@hedgerow/core/address';
import type { Facts } from '../../../cli/doctor/facts.ts';
import {
  type ForwardChain,
  firewalldCommand,
  predictVerdict,
  sampleOutsideAddress,
} from '../firewall/chains.ts';
import { findBlockingDropRule, suspectDropRules } from '../firewall/restrictions.ts';

/**
 * Returns advice that names the firewall chains or rules that can drop the pool's forwarded packets. If there are none,
 * the advice says how to list the host's other rules.
 */
export function forwardingRemedy(
  { firewall = [] }: Facts,
  pool: string,
  towards: 'members' | 'outside',
): string {
  const prefix = prefixOf(pool);
  const { family } = prefix;
  const suspectChains = firewall.filter(
    (chain) => chain.families.includes(family) && canDrop(chain, pool, towards),
  );
  if (suspectChains.length === 0) {
    const saveProgram = family === 4 ? 'iptables-save' : 'ip6tables-save';
    const faultText = towards === 'members' ? 'drops them' : 'drops them or prevents masquerading';
    return `look for a rule that ${faultText}: ${saveProgram} -c; nft list ruleset; ip -${family} rule`;
  }
  const blocking = suspectChains.flatMap((chain) => findBlockingDropRule(chain, prefix) ?? []);
  const suspectRules =
    blocking.length > 0
      ? blocking
      : suspectChains
          .filter((chain) => predictVerdict(chain, prefix) === 'accepted')
          .flatMap((chain) => suspectDropRules(chain, prefix));
  if (suspectRules.length > 0) {
    const ruleTexts = suspectRules.map(
      ({ rule, chain }) => `the rule "${rule}" in the chain ${chain}`,
    );
    if (blocking.length === 0)
      return `check whether ${ruleTexts.join(' or ')} drops these packets or their replies, and narrow it`;
    return `narrow or delete ${ruleTexts.join(' and ')}: ${suspectRules.map(({ command }) => command).join(' && ')}`;
  }
  const commands = suspectChains.flatMap((chain) => {
    const { program, label } = chain;
    const firewalldFix = firewalldCommand(chain, pool);
    if (firewalldFix !== undefined) return firewalldFix.command;
    const nftFamily = family === 4 ? 'ip' : 'ip6';
    if (program !== 'nft') {
      const options =
        towards === 'members'
          ? [`-s ${pool} -d ${pool}`]
          : [`-s ${pool}`, `-d ${pool} -m conntrack --ctstate RELATED,ESTABLISHED`];
      return options.map((each) => `${program} -I FORWARD ${each} -j ACCEPT`);
    }
    const matches =
      towards === 'members'
        ? [`saddr ${pool} ${nftFamily} daddr ${pool}`]
        : [`saddr ${pool}`, `daddr ${pool} ct state established,related`];
    return matches.map((match) => `nft insert rule ${label} ${nftFamily} ${match} accept`);
  });
  return `run this ${whenToRunText(suspectChains, pool)}: ${commands.join(' && ')}`;
}

/** Says when to run the commands for these chains, and what a reload costs. Only firewalld keeps a change through a boot. */
function whenToRunText(chains: readonly ForwardChain[], pool: string): string {
  const firewalldFixes = chains.flatMap((chain) => firewalldCommand(chain, pool) ?? []);
  const when = firewalldFixes.length === chains.length ? 'once' : 'now and at each boot';
  return firewalldFixes.some(({ reloads }) => reloads)
    ? `${when} (the reload drops firewalld's runtime-only rules, such as bans)`
    : when;
}

/**
 * True if the chain may drop the pool's packets. They are known to be lost, so a rule that drops only some counts too.
 */
function canDrop(chain: ForwardChain, pool: string, towards: 'members' | 'outside'): boolean {
  // Skip the agent's own tables: it rewrites them, so a rule that the user inserts there would not last.
  if (chain.label.includes('hedgerow')) return false;
  const prefix = prefixOf(pool);
  // firewalld's chain always ends with a rejection, so blame it only if it does not accept the pool before that.
  if (firewalldCommand(chain, pool)) return predictVerdict(chain, prefix) !== 'accepted';
  const own = [...chain.rules, ...(chain.chains.get('DOCKER-USER') ?? [])];
  if (own.some(({ action }) => action === 'drop')) return true;
  if (suspectDropRules(chain, prefix).length > 0) return true;
  return (
    predictVerdict(chain, towards === 'members' ? prefix : sampleOutsideAddress[prefix.family]) !==
    'accepted'
  );
}
