/** Among whom guardians are looked for. */
import type { MemberId } from '../../crypto/types.ts';
import { livingMembers } from '../members/index.ts';
import type { Turn } from '../state/index.ts';

/** So many draws among the members of a large cluster are plenty: to weigh all of them each time would cost the more the more they are. */
const draws = 64;

/** Who may keep this node's register: all that live, or those that are preferred and some by chance where there are very many. */
export function lookedAt(turn: Turn, preferred: readonly MemberId[]): Iterable<MemberId> {
  const living = livingMembers(turn);
  if (living.length <= draws) return living;
  const looked = new Set(preferred);
  for (const member of looked) if (!living.includes(member)) looked.delete(member);
  looked.add(turn.state.member);
  for (let draw = 0; draw < draws; draw += 1)
    looked.add(living[Math.floor(turn.env.random() * living.length)] as MemberId);
  return looked;
}
