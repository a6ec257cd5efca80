/** After the ADD of a name: gives the agent a moment to tell other nodes, where the container may start next. */
import {
  type AgentFile,
  type AttachContext,
  type HeldAddress,
  isRunning,
  type OpenPool,
} from '@hedgerow/core/claims';
import { announceName, listNameMs, nameKey } from '@hedgerow/core/internal/nameFiles';
import type { Port } from '../port.ts';

const pauseMs = 2;

/** Returns at once unless the name is new in a pool whose addresses follow names. */
export function announce(
  port: Port,
  { place, attachment, stickyName }: AttachContext,
  agent: AgentFile | undefined,
  given: readonly { readonly held: HeldAddress; readonly pool: OpenPool }[],
): void {
  if (stickyName === undefined || given.every(({ pool }) => pool.stickyMs === undefined)) return;
  const addresses = given.map(({ held, pool }) => ({ pool, address: held.address }));
  const isListed = announceName(port.files, place, nameKey(attachment, stickyName), addresses);
  if (isListed() || !isRunning(port, agent)) return;
  for (let waitedMs = 0; waitedMs < listNameMs && !isListed(); waitedMs += pauseMs)
    port.sleepMs(pauseMs);
}
