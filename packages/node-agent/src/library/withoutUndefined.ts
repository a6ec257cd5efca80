/** Lets a program pass `undefined` for an option, where the agent expects the option to be absent. */

type Defined<T> = { [Key in keyof T]: Exclude<T[Key], undefined> };

/** Returns a copy that lacks the fields whose value is `undefined`. */
export function withoutUndefined<T extends object>(options: T): Defined<T> {
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as Defined<T>;
}
