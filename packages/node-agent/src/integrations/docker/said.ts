/** What Docker says in a call, read without trust in its shape. */

/** The body of a call, or a part of it. */
export type Said = Readonly<Record<string, unknown>>;

/** The text of this name; '' where there is none. */
export function textIn(said: Said, name: string): string {
  const value = said[name];
  return typeof value === 'string' ? value : '';
}

/** The object of this name; an empty one where there is none, or `null`, as Docker writes it. */
export function partIn(said: Said, name: string): Said {
  const value = said[name];
  return typeof value === 'object' && value !== null ? { ...value } : {};
}
