import type { Status } from '../../contract/status.ts';

/** True where a node in this state gives out addresses: one that reaches nobody gives out what it has. */
export function givesAddresses(state: Status['state'] | undefined): boolean {
  return state === 'ready' || state === 'isolated';
}
