/**
 * Predicts what a firewall does with the first packet between containers on two nodes. A rule may depend on something unknown, such
 * as a port or an interface, so the prediction can be uncertain.
 */
import { covers, overlaps, type Prefix, parsePrefix, prefixOf } from '@hedgerow/core/address';
import { withPrefixLength } from '../../../support/addresses.ts';

/**
 * Whether a firewall condition holds for all, none or some of the packets that open a connection between containers.
 */
export type ConditionMatch = 'yes' | 'no' | 'maybe';

/** A test of the source or destination address, or a condition that does not depend on the pool. */
export type Condition =
  ConditionMatch | { readonly prefixes: readonly string[]; readonly not: boolean };

/** A firewall rule that can decide what happens to a packet. Other rules, such as those that only log, are left out. */
export interface Rule {
  readonly conditions: readonly Condition[];
  readonly action: 'accept' | 'drop' | 'return' | 'jump' | 'goto';
  /** The target chain of a `jump` or `goto`. */
  readonly chain?: string;
  /** The arguments that identify the rule within its chain: its options for iptables, or its handle for nft. */
  readonly text?: string;
}

/** A chain on the forward hook. A packet must pass all such chains, whichever program wrote them. */
export interface ForwardChain {
  /** The program that lists this chain: `nft`, or a variant of iptables. */
  readonly program: string;
  /** The chain's name as `program` shows it, such as `FORWARD` or `inet filter forward`. */
  readonly label: string;
  readonly families: readonly (4 | 6)[];
  readonly policy: 'accept' | 'drop';
  /** True if the policy of INPUT in the same iptables table is DROP. */
  readonly dropsInput?: boolean;
  /** True if a rule in the same nftables table looks up a set. */
  readonly usesSets?: boolean;
  readonly rules: readonly Rule[];
  /** The rules of all chains in the same firewall table, by chain name. */
  readonly chains: ReadonlyMap<string, readonly Rule[]>;
}

/** These documentation addresses stand for machines outside the pools in a prediction. No packet is sent to them. */
export const sampleOutsideAddress: Readonly<Record<4 | 6, Prefix>> = {
  4: prefixOf('203.0.113.255/32'),
  6: prefixOf('2001:db8:ffff::/128'),
};

/**
 * Predicts whether a chain forwards the pool's packets. `doubtful` means that it drops them unless a rule with an
 * unknown condition accepts them. Rules that drop only some packets are taken as intended.
 */
export function predictVerdict(
  chain: ForwardChain,
  pool: Prefix,
): 'accepted' | 'doubtful' | 'dropped' {
  const outcomeCache = new Map<string, ReadonlySet<ChainOutcome>>();
  const enterChain = (name = ''): ReadonlySet<ChainOutcome> => {
    const found =
      outcomeCache.get(name) ?? possibleOutcomes(chain.chains.get(name) ?? [], pool, enterChain);
    outcomeCache.set(name, found);
    return found;
  };
  const outcomes = [...possibleOutcomes(chain.rules, pool, enterChain)];
  const verdicts = new Set(outcomes.map((one) => (one === 'return' ? chain.policy : one)));
  if (!verdicts.has('drop')) return 'accepted';
  return verdicts.has('accept') ? 'doubtful' : 'dropped';
}

type ChainOutcome = 'accept' | 'drop' | 'return';

/**
 * Lists what a chain may do with a packet, following its jumps. The recursion ends, because the kernel refuses loops.
 */
function possibleOutcomes(
  rules: readonly Rule[],
  pool: Prefix,
  enterChain: (name?: string) => ReadonlySet<ChainOutcome>,
): ReadonlySet<ChainOutcome> {
  const found = new Set<ChainOutcome>();
  for (const { conditions, action, chain } of rules) {
    const matches = conditions.map((condition) => evaluateCondition(condition, pool));
    if (matches.includes('no')) continue;
    const isCertain = !matches.includes('maybe');
    const outcomes = new Set(action === 'jump' || action === 'goto' ? enterChain(chain) : [action]);
    const fallsThrough = action === 'jump' && outcomes.delete('return');
    for (const outcome of outcomes) if (isCertain || outcome !== 'drop') found.add(outcome);
    if (isCertain && !fallsThrough) return found;
  }
  return found.add('return');
}

/** Evaluates a condition for packets whose source and destination are both in the pool. */
export function evaluateCondition(condition: Condition, pool: Prefix): ConditionMatch {
  if (typeof condition === 'string') return condition;
  const parsed = condition.prefixes.map(withPrefixLength).map(parsePrefix);
  if (parsed.some((one) => one.ok && covers(one.value, pool))) return negated('yes', condition.not);
  if (parsed.some((one) => !one.ok || overlaps(one.value, pool))) return 'maybe';
  return negated('no', condition.not);
}

function negated(match: 'yes' | 'no', isNegated: boolean): ConditionMatch {
  return (match === 'yes') === isNegated ? 'no' : 'yes';
}

/** Evaluates a rule's test of the connection state for the first packet of a connection, whose state is `new`. */
export function stateMatch(states: readonly string[], isNegated: boolean): ConditionMatch {
  return negated(states.some((state) => state.toLowerCase() === 'new') ? 'yes' : 'no', isNegated);
}

/** Evaluates a rule's test of an interface for traffic between nodes, which never passes Docker's own bridges. */
export function interfaceMatch(name: string, isNegated: boolean): ConditionMatch {
  const isLocalOnly = /^(lo|docker0|docker_gwbridge|br-[\da-f]{12})$/.test(name);
  return isLocalOnly ? negated('no', isNegated) : 'maybe';
}

/** Returns true if a rule drops packets for this address or its network, and spares other outside addresses. */
export function dropsAddress(chain: ForwardChain, address: string): boolean {
  const target = prefixOf(withPrefixLength(address));
  if (!chain.families.includes(target.family)) return false;
  const mentionsTarget = (condition: Condition): boolean =>
    evaluateCondition(condition, target) === 'yes' &&
    evaluateCondition(condition, sampleOutsideAddress[target.family]) === 'no';
  return [chain.rules, ...chain.chains.values()]
    .flat()
    .some(
      ({ action, conditions }) =>
        action === 'drop' && !conditions.includes('no') && conditions.some(mentionsTarget),
    );
}

/**
 * Returns the `firewall-cmd` command that admits a pool's packets, or undefined if firewalld does not own the chain.
 * firewalld refuses or discards rules that other programs insert.
 */
export function firewalldCommand(
  { label, chains }: ForwardChain,
  pool: string,
): { readonly command: string; readonly reloads?: true } | undefined {
  if (!label.startsWith('inet firewalld ')) return undefined;
  const [ownPolicy] = /hedgerow[\da-f]{6}-out/.exec([...chains.keys()].join(' ')) ?? [];
  // If the agent has a firewalld policy, which accepts the pool, move it ahead of the policy that drops the pool.
  // firewalld changes a priority only at a reload.
  if (ownPolicy)
    return {
      command: `firewall-cmd --permanent --policy=${ownPolicy} --set-priority=-1000 && firewall-cmd --reload`,
      reloads: true,
    };
  // Otherwise move the pool to firewalld's zone `trusted`. `--add-source` would fail if the pool were in another zone.
  const change = `--zone=trusted --change-source=${pool}`;
  return { command: `firewall-cmd --permanent ${change} && firewall-cmd ${change}` };
}
