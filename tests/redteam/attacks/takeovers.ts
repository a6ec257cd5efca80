// Attackers that want what a living member owns.

import { signGiveUp, signRegister } from '@hedgerow/core/internal/entries';
import { encodeOverride, signOverride } from '@hedgerow/core/internal/register';
import type { Attack } from './attack.ts';
import { attackEachTarget, firstLogUpdate, floodStream, messageFrame } from './rogueNode.ts';

/**
 * Claims that each agent was force-forgotten, with the attacker as its heir. An agent that believed this would stop
 * permanently.
 */
export const heirs: Attack = attackEachTarget(async (rogue, target, signal) => {
  const { network, signer } = rogue;
  const member = (await rogue.connect(target))?.remotePeer.toString();
  if (member === undefined) return 0;
  const order = signGiveUp(network, signer, { member, heir: signer.member });
  const override = signOverride(network, signer, order, { epoch: 1, records: [] });
  const body = { network, owner: member, certificate: encodeOverride(override) };
  const update = firstLogUpdate(rogue, 'heir', signRegister(signer, body));
  return floodStream(await rogue.open(target), signal, (n) =>
    messageFrame(
      n % 2 === 0
        ? { type: 'syncUpdate', update, more: false }
        : { type: 'census', owners: [member], stuck: [], orders: [order] },
    ),
  );
});
