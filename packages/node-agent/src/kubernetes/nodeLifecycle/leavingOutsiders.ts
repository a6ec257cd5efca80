/**
 * Finds the members that leave and have no Node of their own, such as the nodes of a rehearsed restore. A leave keeps its guardian
 * seats until the last pod ends, and those machines may vanish together before that. So the manager drains them.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { callAgent } from '../../api/index.ts';
import type { ManagerView } from './view.ts';

const maxQueriedMembers = 16;

/** Returns the present members that are in `knownLeaving`, or now report that they leave. A leave cannot be undone. */
export async function findLeavingOutsiders(
  runDir: string,
  { members, nodes }: ManagerView,
  knownLeaving: ReadonlySet<MemberId>,
): Promise<ReadonlySet<MemberId>> {
  const present = members.filter(({ isGone }) => !isGone);
  const byName = Map.groupBy(present, ({ name }) => name);
  const outsiders = present
    .filter(({ name }) => !nodes.has(name) || byName.get(name)?.length !== 1)
    .filter(({ member, connected }) => connected && !knownLeaving.has(member));
  const leaving = new Set(
    present.map(({ member }) => member).filter((each) => knownLeaving.has(each)),
  );
  await Promise.all(
    outsiders.slice(0, maxQueriedMembers).map(async ({ member }) => {
      const health = await callAgent(runDir, 'GET /v1/node/health', { member });
      if (health.ok && health.value.isLeaving) leaving.add(member);
    }),
  );
  return leaving;
}
