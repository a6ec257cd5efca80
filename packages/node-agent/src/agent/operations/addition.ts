/** How an authority adds a pool: what it signs, and whose turn it is then. */
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { type Cidr, covers, prefixOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import { memberWord } from '@hedgerow/core/internal/diagnostics';
import { parseNewPools } from '@hedgerow/core/internal/newPools';
import { largeBlockLength, namesBlock, withLiftableExclusions } from '@hedgerow/core/internal/pool';
import { keystoneOf } from '@hedgerow/core/membership';
import { checkPools, type Pool } from '@hedgerow/core/pool';
import type { AdditionPlan } from '../../contract/pools.ts';
import type { Parts } from '../runtime/parts.ts';
import { checkAuthority } from './authorities.ts';
import { checkSettings } from './pools.ts';

/** See `Agent.planAddition`. */
export function planAddition(parts: Parts, text: string, writer: MemberId): Result<AdditionPlan> {
  const read = parseNewPools([text], parts.pools);
  if (!read.ok) return unchanged(read.error);
  const isSized = namesBlock(text);
  const [written] = read.value as readonly [Pool];
  const pool = isSized ? written : withExclusionsKept(parts, written);
  const { admissions, pools } = parts.env.replica;
  const allowed = checkAuthority(admissions.authorities.current, writer);
  if (!allowed.ok) return allowed;
  if (parts.pools.some((each) => isSame(each, pool, isSized))) {
    return refuse(
      'same',
      `Pool ${pool.name} (${pool.prefix}) already exists. Nothing was changed.`,
    );
  }
  const sound = checkPools([...parts.pools, pool]);
  if (!sound.ok) {
    const inner = parts.pools.find(({ prefix }) => isWider(pool.prefix, prefix));
    const instead = inner ? `, or run "hedgerow pool grow ${inner.name} ${pool.prefix}"` : '';
    return unchanged({ ...sound.error, message: sound.error.message + instead });
  }
  const readable = checkSettings(parts, pool);
  if (!readable.ok) return readable;
  const isAsked = pools.wanted.some(({ body }) => !body.grows && isSame(body.pool, pool, isSized));
  const { network } = parts.state.store.identity;
  const addition = { network, sequence: pools.nextSequence(pool), pool };
  return ok({ addition, isAsked, waits: waitsFor(parts) });
}

function isWider(outer: Cidr, inner: Cidr): boolean {
  return outer !== inner && covers(prefixOf(outer), prefixOf(inner));
}

/** Fitted blocks must not make exclusions permanent. While a member cannot read the field that prevents it, the blocks are not fitted. */
function withExclusionsKept(parts: Parts, pool: Pool): Pool {
  const marked = withLiftableExclusions(pool);
  if (marked === pool || checkSettings(parts, marked).ok) return marked;
  return { ...pool, blockLength: largeBlockLength(pool) };
}

/** What nodes and containers go by: the rest may have changed since. Without `block=`, any block size matches. */
function isSame(one: Pool, other: Pool, isSized: boolean): boolean {
  const { name, prefix, blockLength, subnet } = one;
  const isThere = name === other.name && prefix === other.prefix;
  return isThere && (!isSized || blockLength === other.blockLength) && subnet === other.subnet;
}

/** A refusal of core, as a sentence that says that nothing happened. */
export function unchanged({ code, message }: Refusal): Result<never> {
  return refuse(code, `${message}. Nothing was changed.`);
}

/** Whose turn it is to add pools, in words that go after "it waits". */
export function waitsFor({ genesis, env, shell, state }: Parts): string {
  const keystone = keystoneOf(genesis);
  const { view, members } = env.replica;
  const piece = keystone && view.lookup(keystone.pool, keystone.prefix);
  if (piece === undefined) return 'for an owner of the first pool';
  const { owner, prefix, disputed } = piece;
  if (disputed) {
    return `until the dispute over ${prefix} of pool ${piece.pool} is resolved, because its owner adds pools: see "hedgerow status"`;
  }
  const name = memberWord(members.get(owner)?.name, owner);
  if (owner === state.key.member) return 'for this node: see "hedgerow status"';
  const whose = `for ${name}, which owns ${prefix} of pool ${piece.pool} and therefore adds pools`;
  if (shell.state.peers.get(owner)?.connected === true) return whose;
  return `${whose}, but is not connected: start it, or run "hedgerow forget ${name}" if it is permanently off`;
}
