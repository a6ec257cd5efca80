/** Addresses for programs that embed the agent: by the same claims as the plugin's, so both may be used on one node at once. */
import { checkOptions, type OptionKinds, ok, refuse } from '@hedgerow/core';
import { defaultRunDir } from '@hedgerow/core/claims';
import { allocate as allocateOn, wishKinds } from '../../allocator/allocate.ts';
import { type Ground, nodeHost } from '../../allocator/ground.ts';
import { release as releaseOn } from '../../allocator/held.ts';
import type { Agent, AttachmentName } from '../../contract/agent.ts';
import type { Parts } from '../runtime/parts.ts';

/** The network of attachments that have only a name. */
const library = 'library';

type Wish = Parameters<Agent['allocate']>[0];
const optionKinds: OptionKinds<Wish> = {
  ...wishKinds,
  pool: 'a text',
  attachment: 'a text or an object',
};

/** See `Agent.allocate`. `ending`: aborted when the agent stops. */
export async function allocate(
  parts: Parts,
  options: Wish,
  ending: AbortSignal,
): ReturnType<Agent['allocate']> {
  const sound = checkOptions(options, optionKinds);
  if (!sound.ok) return sound;
  const { pool, signal = ending, ...wish } = options;
  const given = await allocateOn(groundOf(parts, wish.attachment), {
    ...wish,
    pools: [pool],
    signal: AbortSignal.any([signal, ending]),
  });
  if (!given.ok) return given;
  const [first] = given.value;
  return first === undefined
    ? refuse('no-space', `No address was allocated from pool ${pool}.`)
    : ok(first);
}

/** See `Agent.release`. */
export function release(
  parts: Parts,
  held: Parameters<Agent['release']>[0],
): ReturnType<Agent['release']> {
  const sound = checkOptions(held, { attachment: 'a text or an object' });
  if (!sound.ok) return sound;
  const { attachment } = held;
  const freed = releaseOn(groundOf(parts, attachment), { attachment });
  return freed.ok ? ok(undefined) : freed;
}

function groundOf({ options, bootId }: Parts, attachment: AttachmentName): Ground {
  const network = typeof attachment === 'string' ? library : attachment.network;
  const host = { ...nodeHost, bootId: () => bootId };
  return { host, root: options.runDir ?? defaultRunDir, network };
}
