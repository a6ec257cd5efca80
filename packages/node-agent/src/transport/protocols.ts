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

/** Which pre-shared keys are in use. */
export function keyProtocol(network: NetworkId): string {
  return `/hedgerow/${shortOf(network)}/keys/1`;
}

/** That the one who is told is to leave the cluster. */
export function leaveProtocol(network: NetworkId): string {
  return `/hedgerow/${shortOf(network)}/leave/1`;
}

/** How a member is, asked for people who look. */
export function aboutProtocol(network: NetworkId): string {
  return `/hedgerow/${shortOf(network)}/about/2`;
}

/** A member's alarms, asked for people who look. */
export function alarmsProtocol(network: NetworkId): string {
  return `/hedgerow/${shortOf(network)}/alarms/1`;
}

/** The result of a new look at a member's containers, asked before a migration ends. */
export function lookProtocol(network: NetworkId): string {
  return `/hedgerow/${shortOf(network)}/look/1`;
}

/**
 * Gossip of entries of the replicated set, and its version. Every message has it, so it is short; it goes between members alone, so it
 * need not name their network.
 */
export const gossipTopic = 'e5';

function shortOf(network: NetworkId): string {
  return network.slice('sha256:'.length, 'sha256:'.length + shownDigits);
}

/** The slowest link that the transport supports. Its timeouts are counted in round trips of that link. */

/** Milliseconds. */
export const maxRoundTripMs = 2_000;

/** The time to allow for an exchange of so many round trips, with a second for the work at both ends. Milliseconds. */
export function allowedMs(roundTrips: number): number {
  return roundTrips * maxRoundTripMs + 1_000;
}
