/** S1: no address is live on two nodes, except in two pods of one VM (S19). */
import type { Holding } from '../../estate/types.ts';
import type { Checker, Machine } from '../contract/index.ts';
import { wasGivenUp } from '../truth/index.ts';
import { isVm } from './handedOver.ts';

/**
 * Remembers which nodes have each live address. Three documented limits are counted, and are no violations: two copies of one
 * machine may have the same address, and so may a machine that was given up while it lived, and the one that got its space, and
 * a liar that goes on using what it gave away, and the one that it gave it to.
 * What such a machine gives out after it can know of its end is not excused: see `afterTheEnd`.
 */
export function liveOnce(): Checker {
  const live = new Map<number, readonly (readonly [Machine, string | undefined])[]>();
  return {
    invariant: 'S1',
    says: 'no address is live on two nodes',
    claimed(node, address, name) {
      const others = live.get(address) ?? [];
      live.set(address, [...others, [node, name]]);
      if (others.length === 0 || isExcused(node, address)) return undefined;
      for (const [other, otherName] of others) {
        if (other !== node && name === otherName && isVm(name)) continue;
        const problem = judged(node, other, address);
        if (problem !== undefined) return problem;
      }
      return undefined;
    },
    freed(node, address) {
      const left = (live.get(address) ?? []).filter(([each]) => each !== node);
      if (left.length > 0) live.set(address, left);
      else live.delete(address);
    },
  };
}

/**
 * What a liar gave away twice may be live twice until somebody ruled about it: from then on whoever may use it must be the only
 * one.
 */
function isExcused(node: Machine, address: number): boolean {
  const { cluster, replica } = node;
  const block = address >> 8;
  if (!cluster.tainted.has(block)) return false;
  const { pool = '' } = holdingOf(node, block) ?? {};
  const record = replica?.view.lookup(pool, cluster.space.prefixOf(block))?.record ?? '';
  return replica?.rulings.standing.includes(record) !== true;
}

function judged(node: Machine, other: Machine, address: number): string | undefined {
  const { cluster, member, name } = node;
  const text = cluster.space.textOf(address);
  if (other === node) return `${name} allocates ${text} to two containers`;
  const what = `${text} is live on ${other.name} and on ${name}`;
  const isLimit =
    other.member === member ||
    [member, other.member].some((each) => wasGivenUp(cluster, each)) ||
    [node, other].some((each) => keepsWhatItGave(each, node, address >> 8));
  if (!isLimit) return what;
  cluster.excuse('S1', what);
  return undefined;
}

/**
 * True for a liar that uses what it gave away, which no record shows. Where it signed that it gives way to what a ruling upholds it
 * must have let go, as `witness` knows.
 */
function keepsWhatItGave(liar: Machine, { cluster, replica }: Machine, block: number): boolean {
  const held = holdingOf(liar, block);
  if (!held || !cluster.keptBack.has(`${liar.member} ${held.record} ${block}`)) return false;
  const lost = { prefix: cluster.space.prefixOf(block), record: held.record };
  return !replica?.ids().some((id) => {
    const entry = replica.get(id);
    if (entry?.type !== 'ruling' || entry.writer !== liar.member) return false;
    return (replica.view.lostTo(entry.body.stands, lost) ?? []).length > 0;
  });
}

/** By what the register of this machine's member has a block. */
function holdingOf({ cluster, member }: Machine, block: number): Holding | undefined {
  const { registers, space } = cluster;
  const holdings = registers.of(member).flatMap((estate) => estate.holdings);
  return holdings.find(({ pool, prefix }) => {
    const { from, to } = space.range(pool, prefix);
    return block >= from && block < to;
  });
}
