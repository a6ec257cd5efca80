/** The invariants of `openRanges`. They judge what programs use, and never a pin statement. */
import { covers, overlaps, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import type { Checker, Limit, Machine, World } from '../contract/index.ts';
import { hasNoGuardians, hasNoQuorum, isRemoved, recordExcuse } from '../truth/index.ts';
import { ForgetNowCommands } from './forgetNowCommands.ts';
import { isUnconfirmedSoleSurvivor } from './served.ts';

/** The ranges that are in use on a machine, including those that an outdated disk has shown to its program. */
function rangesInUse({ program, isDead }: Machine): readonly Cidr[] {
  return program === undefined || isDead ? [] : [...program.ranges, ...program.outdated];
}

/** True if an operator has named this member in a removal although its machine runs, or has started it again. */
function runsDespiteRemoval({ cluster, member }: Machine): boolean {
  return cluster.wronglyForgotten.has(member) || cluster.returned.has(member);
}

/** The documented limit that keeps this range from being the machine's alone, whatever an operator orders. */
function limitOfRange({ cluster, member, state }: Machine, range: Cidr): Limit | undefined {
  if (cluster.nodesOf(member).length > 1) return 'a cloned node';
  if (cluster.liars.has(member)) return 'a Byzantine member';
  const pools = [...(state?.pools.values() ?? []), ...cluster.space.all];
  const pool = pools.find(({ prefix }) => covers(prefixOf(prefix), prefixOf(range)));
  const name = pool?.name ?? cluster.space.spare?.name;
  return name !== undefined && cluster.isTainted(name, range)
    ? 'space that was granted twice'
    : undefined;
}

/** S26: compares each range that a program begins to use with those of all others. */
export function rangesDisjoint(): Checker {
  const forgetNowCommands = new ForgetNowCommands();
  const checked = new Map<Machine, readonly Cidr[]>();
  const limitOf = (node: Machine, range: Cidr): Limit | undefined => {
    if (node.program?.outdated.includes(range)) return 'offline blocks of a restored disk';
    if (runsDespiteRemoval(node) && forgetNowCommands.has(node.member))
      return 'a running node was forgotten';
    return limitOfRange(node, range);
  };
  const findOverlap = (node: Machine, range: Cidr): string | undefined => {
    for (const other of node.cluster.nodes) {
      const shared = rangesInUse(other).find((each) => overlaps(prefixOf(each), prefixOf(range)));
      if (other === node || shared === undefined) continue;
      const problem = `${node.name} uses ${range}, and ${other.name} uses ${shared}`;
      const limit = limitOf(node, range) ?? limitOf(other, shared);
      if (limit === undefined) return problem;
      node.cluster.excuse('S26', limit, problem);
    }
    return undefined;
  };
  return {
    invariant: 'S26',
    says: 'no two peers use ranges that overlap',
    stepped(node, input) {
      if (node.program === undefined) return undefined;
      forgetNowCommands.stepped(node, input);
      const before = checked.get(node) ?? [];
      const ranges = rangesInUse(node);
      checked.set(node, ranges);
      return ranges
        .filter((range) => !before.includes(range))
        .map((range) => findOverlap(node, range))
        .find((problem) => problem !== undefined);
    },
  };
}

/** S27: a range that a program uses stays open in its peer's register, and in what `own()` lists. */
export function rangesKept(): Checker {
  const excused = new Set<string>();
  const judge = (node: Machine, range: Cidr, where: string): string | undefined => {
    const problem = `${node.name} uses ${range}, which ${where} lacks`;
    const limit = runsDespiteRemoval(node) ? 'a forgotten node' : limitOfRange(node, range);
    if (limit === undefined) return problem;
    if (!excused.has(problem)) node.cluster.excuse('S27', limit, problem);
    excused.add(problem);
    return undefined;
  };
  const findLoss = (node: Machine, kept: readonly Cidr[], where: string): string | undefined =>
    node.program?.ranges
      .filter((range) => !kept.includes(range))
      .map((range) => judge(node, range, where))
      .find((problem) => problem !== undefined);
  return {
    invariant: 'S27',
    says: 'no range ends unless its program returns it, or an operator removes that peer',
    register(node, _, { holdings, sealed }) {
      if (node.program === undefined || node.isDead) return undefined;
      const open = sealed ? [] : holdings.filter(({ use }) => use === 'committed');
      const prefixes = open.map(({ prefix }) => prefix);
      return findLoss(node, prefixes, sealed ? 'its sealed register' : 'its register');
    },
    stepped(node) {
      const own = node.program?.own;
      return own === undefined ? undefined : findLoss(node, own, 'own()');
    },
  };
}

/**
 * S26 for reinstalled hosts. Until its new peer reports a range that the host still uses, that range is in no reserve, and
 * no other program uses it. An operator who removes the former peer with `now` declares that the host uses nothing.
 */
export function rangesInherited(): Checker {
  const forgetNowCommands = new ForgetNowCommands();
  const freed = new Set<string>();
  /** A host that is reinstalled again still awaits what its earlier peers have not got, unless an operator has freed that. */
  const isFreed = ({ cluster, program }: Machine, range: Cidr): boolean => {
    const { former = '', ranges = [] } = program?.replaces ?? {};
    if (!ranges.includes(range)) return false;
    return freed.has(former) || cluster.nodesOf(former).some((each) => isFreed(each, range));
  };
  const awaited = ({ nodes }: World): readonly (readonly [Machine, Cidr])[] =>
    nodes.flatMap((host) => {
      const { ranges = [] } = host.program?.replaces ?? {};
      if (host.isDead || isRemoved(host.cluster, host.member)) return [];
      return ranges
        .filter((range) => !isFreed(host, range) && !limitOfRange(host, range))
        .map((range) => [host, range] as const);
    });
  return {
    invariant: 'S26',
    says: 'the ranges of a reinstalled host are never free',
    register(node, _, { holdings }) {
      const reserve = holdings.filter(({ use }) => use === 'reserve');
      const [host, range] =
        awaited(node.cluster).find(([, each]) =>
          reserve.some(({ prefix }) => covers(prefixOf(prefix), prefixOf(each))),
        ) ?? [];
      return host && `${host.name} uses ${range}, which is in the reserve of ${node.name}`;
    },
    stepped(node, input) {
      const { replaces, ranges } = node.program ?? {};
      if (ranges === undefined) return undefined;
      for (const { member } of forgetNowCommands.stepped(node, input))
        if (replaces?.former !== member || !replaces.hasEndedPins) freed.add(member);
      const [host, range] =
        awaited(node.cluster).find(([, each]) => !node.isDead && ranges.includes(each)) ?? [];
      if (host === undefined) return undefined;
      const problem = `${host.name} and ${node.name} both use ${range}`;
      if (!runsDespiteRemoval(node) || !forgetNowCommands.has(node.member)) return problem;
      return void node.cluster.excuse('S26', 'a running node was forgotten', problem);
    },
  };
}

/** L18: at the end, each peer can use its ranges, and all peers list the same ones. */
export function rangeListsConverge(): Checker {
  return {
    invariant: 'L18',
    says: 'each peer can use its ranges, and all peers list them',
    settled(cluster) {
      const peers = cluster.nodes.filter((node) => isWorkingPeer(cluster, node));
      for (const peer of peers) {
        const { program, name } = peer;
        const limit = program?.ranges.map((range) => limitOfRange(peer, range)).find(Boolean);
        if (limit !== undefined && recordExcuse(cluster, limit, 'L18')) continue;
        if (program?.own === undefined) return `own() refuses on ${name}`;
        const lister = peers.find((each) => listedText(each, peer) !== textOf(program.ranges));
        if (lister !== undefined)
          return `${name} uses [${textOf(program.ranges)}], but ${lister.name} lists [${listedText(lister, peer)}]`;
      }
      return checkAbsentListed(cluster, peers);
    },
  };
}

/** The peers must also agree on the ranges of those that are off or have departed. */
function checkAbsentListed({ nodes }: World, peers: readonly Machine[]): string | undefined {
  const [first, ...others] = peers;
  if (first === undefined) return undefined;
  for (const absent of nodes.filter(({ member }) => !nodes.some(runsAs(member)))) {
    const lister = others.find((each) => listedText(each, absent) !== listedText(first, absent));
    if (lister !== undefined)
      return `${first.name} lists [${listedText(first, absent)}] for ${absent.name}, but ${lister.name} lists [${listedText(lister, absent)}]`;
  }
  return undefined;
}

function runsAs(member: string): (node: Machine) => boolean {
  return (node) => node.isUp && node.member === member;
}

/** True for a running member whose register has a quorum. */
function isWorkingPeer(cluster: World, node: Machine): boolean {
  const { program, state, replica, member } = node;
  if (program === undefined || state === undefined || replica === undefined) return false;
  if (node.isLeaving || isRetired(replica, member) || isRemoved(cluster, member)) return false;
  if (state.quarantined && recordExcuse(cluster, 'a quarantined node', 'L18')) return false;
  if (cluster.liars.has(member) && recordExcuse(cluster, 'a Byzantine member', 'L18')) return false;
  if (isUnconfirmedSoleSurvivor(cluster, state, 'L18')) return false;
  return !hasNoQuorum(cluster, member) && !hasNoGuardians(cluster, member);
}

/** The ranges of `owner` in the list of `lister`. */
function listedText(lister: Machine, owner: Machine): string {
  const listed = lister.program?.list().filter(({ member }) => member === owner.member) ?? [];
  return textOf(listed.map(({ prefix }) => prefix));
}

function textOf(ranges: readonly Cidr[]): string {
  return ranges.toSorted().join(' ');
}
