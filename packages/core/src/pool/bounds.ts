/**
 * Bounds that the plugin checks too. They are apart from the property table so that the plugin does not bundle the
 * table.
 */

/** Longest cooldown of a released address. */
export const maxCooldownMs: number = 24 * 3_600_000;
/** Longest time for which an address is kept for a name. */
export const maxStickyMs: number = 7 * 24 * 3_600_000;

/** True for an integer between two inclusive bounds. */
export function isIntegerBetween(value: unknown, min: number, max: number): value is number {
  return Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
}
