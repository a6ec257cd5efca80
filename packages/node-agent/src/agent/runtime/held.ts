/** The addresses that this node holds because they are live without a claim, and the note that keeps them over a restart of the agent. */
import { type Address, contains, parseAddress } from '@hedgerow/core/address';
import type { Env } from '@hedgerow/core/cluster';
import { stageOf } from '@hedgerow/core/internal/fence';
import * as z from 'zod';
import type { Log } from '../../contract/log.ts';
import type { State } from '../../store/index.ts';

const note = 'held-addresses';

/** One held address. */
export interface Held {
  readonly pool: string;
  readonly address: Address;
  /** Canonical. */
  readonly text: string;
  /** The network namespace that had it, in words. */
  readonly where: string;
}

const shape = z.object({
  bootId: z.string(),
  held: z.array(z.object({ pool: z.string(), text: z.string(), where: z.string() })),
});

/** What the last start held on this boot. The first look finds them again, so a damaged note does not stop the agent. */
export function loadHeld({ store }: State, log: Log, bootId: string): readonly Held[] {
  const text = store.note(note);
  if (text.ok && text.value === undefined) return [];
  try {
    const stored = shape.parse(JSON.parse((text.ok && text.value) || ''));
    return (stored.bootId === bootId ? stored.held : []).flatMap((each) => {
      const address = parseAddress(each.text);
      return address.ok ? [{ ...each, address: address.value }] : [];
    });
  } catch {
    log.warn({}, 'cannot read the stored list of held addresses; it is built again');
    return [];
  }
}

/** Replaces the note. */
export function storeHeld({ store }: State, log: Log, bootId: string, all: readonly Held[]): void {
  const held = all.map(({ pool, text, where }) => ({ pool, text, where }));
  const text = held.length === 0 ? undefined : JSON.stringify({ bootId, held });
  const stored = store.putNotes({ [note]: text });
  if (!stored.ok) log.warn({}, `cannot store the held addresses: ${stored.error.message}`);
}

/** Those that no migration covers. An import must be able to claim the others, and the fence protects them until then. */
export function heldInForce({ replica, signer }: Env, held: readonly Held[]): readonly Held[] {
  const fences = held.length === 0 ? undefined : replica.fences?.of(signer.member);
  return held.filter(({ pool, address }) => {
    const fence = fences?.get(pool);
    if (fence === undefined) return true;
    const range = stageOf(fence, signer.member) === 'imported' ? [] : fence.range;
    return ![...range, ...fence.fenced].some((prefix) => contains(prefix, address));
  });
}
