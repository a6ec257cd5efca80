/**
 * Computes the changes to one iptables table. Pure.
 *
 * A jump keeps its position, or takes that of the script's rules that it replaces. So a rule that the user puts ahead of
 * ours stays ahead, and no two programs compete for the top of a chain.
 */
import type { Cluster, Firewall } from '../../state.ts';
import { placeOfScriptRule } from '../upScript.ts';
import {
  isListedAs,
  type JumpPosition,
  jumpPositionInComment,
  type OwnChain,
  withComment,
} from './chains.ts';
import { type ListedRule, type ListedTable, withoutComment } from './listing.ts';
import { type JumpPositions, jumpPositions } from './rulePositions.ts';

/** A line for `iptables-restore`, or a rule or chain that nft deletes afterwards. */
export type Change = string | { readonly kind: 'rule' | 'chain'; readonly path: string };

interface TableFacts extends Cluster, Pick<Firewall, 'scriptRules'> {
  readonly listed: ListedTable;
  /** The agent's chains in this table. */
  readonly own: readonly OwnChain[];
}

/** A rule in a shared chain. */
interface SharedChainRule extends ListedRule {
  readonly kind: 'jump' | 'script' | 'foreign';
  readonly place: JumpPosition | undefined;
}

/** Returns the changes in the order in which to apply them: a chain exists whenever a rule jumps to it. */
export function tableChanges(facts: TableFacts): readonly Change[] {
  const { listed, own } = facts;
  const sharedChains = new Set([...listed.keys(), ...own.map(({ parent }) => parent)]);
  for (const { name } of own) sharedChains.delete(name);
  const jumps = [...sharedChains].flatMap((parent) => {
    const changes = jumpChanges(facts, parent);
    return [...changes, ...finalJumpChanges(facts, parent, changes.length > 0)];
  });
  const needsNft = jumps.some((change) => typeof change !== 'string');
  const removals = own
    .filter((chain) => chain.rules.length === 0 && isRemovable(listed, chain))
    .map(({ name }): Change => (needsNft ? { kind: 'chain', path: name } : `-X ${name}`));
  return [...own.flatMap((chain) => chainContentChanges(facts, chain)), ...jumps, ...removals];
}

/** Rewrites a chain that differs. Declaring a chain creates it, or empties it. */
function chainContentChanges(
  { network, listed }: TableFacts,
  { name, place, rules }: OwnChain,
): readonly Change[] {
  const present = listed.get(name) ?? [];
  const isPresent = (text: string, at: number): boolean =>
    isListedAs(network, place, text, present[at]?.text);
  if (present.length === rules.length && rules.every(isPresent)) return [];
  const additions = rules.map((text) => `-A ${name} ${withComment(network, place, text)}`);
  return [`:${name} - [0:0]`, ...additions];
}

/** The kernel refuses to delete a chain to which a rule of the user leads. Such a chain is only emptied. */
function isRemovable(listed: ListedTable, chain: OwnChain): boolean {
  if (!listed.has(chain.name)) return false;
  return [...listed].every(([parent, rules]) =>
    rules.every((rule) => !rule.text.endsWith(` ${chain.name}`) || isJump(chain, parent, rule)),
  );
}

/** A jump is known by its target, which survives every way to save and load the rules. */
function isJump(chain: OwnChain, parent: string, { text }: ListedRule): boolean {
  return chain.parent === parent && withoutComment(text) === `-j ${chain.name}`;
}

function classifySharedChainRule(
  { own, pools, scriptRules }: TableFacts,
  parent: string,
  rule: ListedRule,
): SharedChainRule {
  const target = own.find((chain) => isJump(chain, parent, rule));
  // `finalJumpChanges` places this jump, so the others treat it as any rule.
  if (target?.isFinal) return { ...rule, kind: 'foreign', place: undefined };
  if (target) return { ...rule, kind: 'jump', place: target.place };
  const place = scriptRules === 'replace' ? placeOfScriptRule(rule.text, pools) : undefined;
  return { ...rule, kind: place === undefined ? 'foreign' : 'script', place };
}

/** Gives a shared chain one jump to each chain with rules, and deletes the rules of the firewall script. */
function jumpChanges(facts: TableFacts, parent: string): readonly Change[] {
  const { network, listed, own } = facts;
  const present = (listed.get(parent) ?? []).map((rule) =>
    classifySharedChainRule(facts, parent, rule),
  );
  const wanted = own.filter(
    (chain) => chain.parent === parent && chain.rules.length > 0 && !chain.isFinal,
  );
  const deletion = (rule: ListedRule): Change => deletionFrom(parent, rule);
  const jumps = present.filter(({ kind }) => kind === 'jump');
  const scriptRules = present.filter(({ kind }) => kind === 'script');
  if (wanted.length === 0) return [...scriptRules, ...jumps].map(deletion);
  const positions = wantedJumpPositions(facts, parent, present);
  const isInPlace = ({ place }: OwnChain, at: number): boolean => {
    const jump = jumps[at];
    if (jump?.place !== place) return false;
    const hasComment = jump.hidesComment || jumpPositionInComment(network, jump.text) === place;
    return hasComment && countForeignRulesAhead(present, 'jump', place) === positions[place];
  };
  if (jumps.length === wanted.length && wanted.every(isInPlace)) return scriptRules.map(deletion);
  // The rules that nft deletes still count when iptables inserts the new ones.
  const foreignNumbers = present
    .filter(({ kind, handle }) => kind === 'foreign' || handle !== undefined)
    .flatMap(({ kind }, at) => (kind === 'foreign' ? at + 1 : []));
  const additions = wanted.map(({ name, place }, at) => {
    const isAtEnd = place === 'last' && positions.last === foreignNumbers.length;
    const precedingRule = foreignNumbers[positions[place] - 1] ?? 0;
    const command = isAtEnd ? `-A ${parent}` : `-I ${parent} ${precedingRule + at + 1}`;
    return `${command} ${withComment(network, place, `-j ${name}`)}`;
  });
  return [...scriptRules.map(deletion), ...jumps.map(deletion), ...additions];
}

/** Keeps the jump to a final chain at the end of its parent. Only the same jump of another cluster may follow it. */
function finalJumpChanges(
  { network, listed, own }: TableFacts,
  parent: string,
  hasChanged: boolean,
): readonly Change[] {
  const chain = own.find((each) => each.isFinal && each.parent === parent);
  if (chain === undefined) return [];
  const present = listed.get(parent) ?? [];
  const jumps = present.filter((rule) => isJump(chain, parent, rule));
  const deletions = jumps.map((rule) => deletionFrom(parent, rule));
  if (chain.rules.length === 0) return deletions;
  const rulesFromJumpOn = present.slice(present.findIndex((rule) => jumps.includes(rule)));
  const isJumpLast = rulesFromJumpOn.every(({ text }) => /-j hedgerow\w+-transit$/.test(text));
  if (jumps.length === 1 && isJumpLast && !hasChanged) return [];
  return [...deletions, `-A ${parent} ${withComment(network, chain.place, `-j ${chain.name}`)}`];
}

function deletionFrom(parent: string, { text, handle }: ListedRule): Change {
  return handle === undefined
    ? `-D ${parent} ${text}`
    : { kind: 'rule', path: `${parent} handle ${handle}` };
}

function wantedJumpPositions(
  { listed, pools }: TableFacts,
  name: string,
  present: readonly SharedChainRule[],
): JumpPositions {
  const others = present.filter(({ kind }) => kind === 'foreign').map(({ text }) => text);
  const positionOf = (place: JumpPosition): number | undefined =>
    countForeignRulesAhead(present, 'jump', place) ??
    countForeignRulesAhead(present, 'script', place);
  const current = { first: positionOf('first'), last: positionOf('last') };
  const table = new Map([...listed].map(([chain, all]) => [chain, all.map(({ text }) => text)]));
  return jumpPositions({ name, others, current, table, pools });
}

/** Counts the rules of other programs ahead of our first rule of this kind and place. Undefined if there is no such rule. */
function countForeignRulesAhead(
  present: readonly SharedChainRule[],
  kind: SharedChainRule['kind'],
  place: JumpPosition,
): number | undefined {
  const at = present.findIndex((rule) => rule.kind === kind && rule.place === place);
  return at < 0 ? undefined : present.slice(0, at).filter((rule) => rule.kind === 'foreign').length;
}
