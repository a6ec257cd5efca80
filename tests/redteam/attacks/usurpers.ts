// Attackers that want what a living member owns.

import { signGiveUp, signRegister } from '@hedgerow/core/entries';
import { encodeOverride, signOverride } from '@hedgerow/core/register';
import type { Attack } from './attack.ts';
import { begun, eachTarget, messageFrame, pour } from './thief.ts';

/**
 * Claims that each agent was force-forgotten, with the attacker as its heir. An agent that believed this would stop
 * permanently.
 */
export const heirs: Attack = eachTarget(async (thief, target, signal) => {
  const { network, signer } = thief;
  const member = (await thief.connect(target))?.remotePeer.toString();
  if (member === undefined) return 0;
  const order = signGiveUp(network, signer, { member, heir: signer.member });
  const override = signOverride(network, signer, order, { epoch: 1, records: [] });
  const body = { network, owner: member, certificate: encodeOverride(override) };
  const update = begun(thief, 'heir', signRegister(signer, body));
  return pour(await thief.open(target), signal, (n) =>
    messageFrame(
      n % 2 === 0
        ? { type: 'syncUpdate', update, more: false }
        : { type: 'census', owners: [member], stuck: [], orders: [order] },
    ),
  );
});
