// Names on the wire. The network is part of them, so members of two clusters never understand each other.
import type { NetworkId } from '@hedgerow/core/crypto';
import { directVersions } from './directVersions.ts';

/** How many hex digits of the network id stand in names. The whole id is in every signature. */
const shownDigits = 16;

/** Asking to come in; the same for all networks, for a newcomer is in none yet. */
export const joinProtocol = '/hedgerow/join/2';

/** The same, with the feature level of the asker in the question. A joining node prefers it. */
export const joinWithLevelProtocol = '/hedgerow/join/3';

/** Direct messages between two members of one network, in one version: by default the newest. */
export function directProtocol(
  network: NetworkId,
  version: number = directVersions[0].version,
): string {
  return `/hedgerow/${shortOf(network)}/direct/${version}`;
}

const exchangeVersions = {
  keys: 1,
  leave: 1,
  about: 2,
  alarms: 1,
  routes: 1,
  look: 1,
  addresses: 1,
} as const;

/** A one-frame exchange between members. See `tellKeys`, `orderLeave`, `ask`, `askAlarms` and `askToLook` of `Transport`. */
export type Exchange = keyof typeof exchangeVersions;

/** The protocol of an exchange in one cluster. */
export function exchangeProtocol(network: NetworkId, exchange: Exchange): string {
  return `/hedgerow/${shortOf(network)}/${exchange}/${exchangeVersions[exchange]}`;
}

/**
 * Gossip of entries of the replicated set, and its version. Every message has it, so it is short; it goes between members alone, so it
 * need not name their network.
 */
export const gossipTopic = 'e5';

function shortOf(network: NetworkId): string {
  return network.slice('sha256:'.length, 'sha256:'.length + shownDigits);
}

/** The slowest link that the transport supports. Its timeouts are counted in round trips of that link. Milliseconds. */
export const maxRoundTripMs = 2_000;

/** The time to allow for an exchange of so many round trips, with a second for the work at both ends. Milliseconds. */
export function allowedMs(roundTrips: number): number {
  return roundTrips * maxRoundTripMs + 1_000;
}
