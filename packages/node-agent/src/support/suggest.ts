/** Suggests corrections for mistyped words. */
import { closest, distance } from 'fastest-levenshtein';

/** The candidate closest to `word`, or undefined if it differs too much for a typo. `candidates` must not be empty. */
export function suggest(word: string, candidates: readonly string[]): string | undefined {
  const typed = word.toLowerCase();
  const guess = closest(typed, candidates);
  const maxTypos = Math.max(1, Math.floor(typed.length / 3));
  return distance(typed, guess) <= maxTypos ? guess : undefined;
}
