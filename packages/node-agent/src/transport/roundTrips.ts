/** The slowest link that the transport supports. Its timeouts are counted in round trips of that link. */

/** Milliseconds. */
export const maxRoundTripMs = 2_000;

/** The time to allow for an exchange of so many round trips, with a second for the work at both ends. Milliseconds. */
export function allowedMs(roundTrips: number): number {
  return roundTrips * maxRoundTripMs + 1_000;
}
