import { expect, it } from 'vitest';
import { fakeSigner, fakeVerify } from '../crypto/index.ts';
import { signOrder } from '../entries/order.ts';
import { Admissions } from './admissions.ts';
import { Pins, signPins, signPinsEnded } from './pins.ts';
import { admit, revoke, roots, vote } from './testAdmissions.ts';

const network = `sha256:${'0'.repeat(64)}`;

/** The departed member D has a pin, and `by` confirms that it will never boot. O is an operator, and M is none. */
function confirmedBy(by: string): { admissions: Admissions; pins: Pins } {
  const admissions = new Admissions(roots);
  for (const entry of [admit('F', 'O', 'operator'), admit('F', 'M')]) admissions.add(entry);
  const registers = {
    isGone: (member: string) => member === 'D',
    overridden: new Map(),
    overriddenWith: () => [],
  };
  const pins = new Pins({ admissions, registers, verify: fakeVerify });
  pins.add(signPins(fakeSigner('D'), network, undefined, [{ pool: 'p', prefix: '10.0.0.0/26' }]));
  const order = signOrder(network, fakeSigner(by), 'D');
  pins.add(signPinsEnded(fakeSigner('M'), network, { member: 'D', order, waivers: [] }));
  return { admissions, pins };
}

it.each([
  ['the operator is revoked', 'O', revoke('A', 'O')],
  ['the founder that admitted it is revoked', 'O', revoke('A', 'F')],
  ['the authority is replaced', 'A', vote('A', 2, 'B')],
])(
  "a departed member's block that was unpinned by an operator's order stays unpinned after %s",
  (_, by, entry) => {
    const { admissions, pins } = confirmedBy(by);
    admissions.add(entry);
    expect(admissions.mayOrder(by)).toBe(false);
    expect(pins.inForce()).toEqual([]);
  },
);

it("a departed member's block stays pinned if the order to unpin it is from a member that was never an operator", () => {
  expect(confirmedBy('M').pins.inForce()).toHaveLength(1);
});
