/** Runs looks one after the other. */

/**
 * The promise is that of a look which begins after the call. All calls during one look share the next, whose flag is set if any of them
 * set it. `look` must not reject.
 */
export function inSequence(
  look: (flag: boolean) => Promise<void>,
): (flag: boolean) => Promise<void> {
  let last = Promise.resolve();
  let next: { flag: boolean } | undefined;
  const run = (): Promise<void> => {
    const flag = next?.flag ?? false;
    next = undefined;
    return look(flag);
  };
  return (flag) => {
    if (next === undefined) last = last.then(run);
    next = { flag: flag || next?.flag === true };
    return last;
  };
}
