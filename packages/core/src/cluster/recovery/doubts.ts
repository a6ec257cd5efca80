/** What `forget --now` confirms about a replaced peer whose pins are in doubt. See docs/explanation/protocol/ranges.md. */
import type { MemberId } from '../../crypto/types.ts';
import type { Replica } from '../../replica/types.ts';

/** True if a confirmation for this member ends a doubt, or spares its replacement one. It is then needed even without waivers. */
export function settlesDoubt({ pins, registers }: Replica, member: MemberId): boolean {
  if (pins.doubted().includes(member)) return true;
  const statement = pins.of(member);
  if (statement === undefined || pins.haveEnded(member)) return false;
  return statement.doubted.length > 0 || registers.isOverridden(member);
}

/** True if `--now` for `heir` may free what it took from `former`: that was its host's earlier peer, or has had its own `--now`. */
export function answersFor({ pins }: Replica, heir: MemberId, former: MemberId): boolean {
  if (pins.unconfirmedWith(former).length > 0) return false;
  if (pins.of(heir)?.doubted.includes(former)) return true;
  return pins.confirmations().some(({ member }) => member === former);
}
