/** Durations as people write them. */

const units = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** Spellings of each unit, and its milliseconds. A capital M alone is not among them: it could mean months. */
const unitPatterns: readonly (readonly [RegExp, number])[] = [
  [/^(ms|msecs?|milliseconds?)$/i, 1],
  [/^(s|secs?|seconds?)$/i, units.s],
  [/^m$|^(mins?|minutes?)$/i, units.m],
  [/^(h|hrs?|hours?)$/i, units.h],
  [/^(d|days?)$/i, units.d],
  [/^(w|weeks?)$/i, 7 * units.d],
];

/**
 * Milliseconds of one or more numbers, each with a unit from `ms` to `w`: `90s`, `1h30m`, `1.5h`, `90 min`, `2 days`.
 * Undefined for anything else, including a number without a unit other than `0`.
 */
export function parseDuration(text: string): number | undefined {
  let rest = String(text).trim();
  if (rest === '0') return 0;
  let total = 0;
  do {
    const [term, amount, unit = ''] = /^(\d{1,9}(?:\.\d+)?|\.\d+)\s*([a-z]+)\s*/i.exec(rest) ?? [];
    const unitMs = unitPatterns.find(([spelling]) => spelling.test(unit))?.[1];
    if (term === undefined || unitMs === undefined || unit === 'M') return undefined;
    total += Number(amount) * unitMs;
    rest = rest.slice(term.length);
  } while (rest !== '');
  return total < 1e6 * units.d ? Math.round(total) : undefined;
}

/** Whole seconds in the largest unit that holds them evenly: `90s`, `1h`. */
export function durationText(ms: number): string {
  const [unit = 's', unitMs = 1000] =
    Object.entries(units).findLast(([, each]) => ms >= each && ms % each === 0) ?? [];
  return `${Math.round(ms / unitMs)}${unit}`;
}
