/** Reports options that a call does not know. Programs written for earlier releases may pass some, so those calls only warn. */

/** The warnings that this process has already emitted. */
const emittedWarnings = new Set<string>();

/** Emits a process warning for each key of `options` that is not in `known`, once for each function and key. */
export function warnOfUnknownOptions(
  call: string,
  options: unknown,
  known: readonly string[],
): void {
  if (typeof options !== 'object' || options === null) return;
  for (const key of Object.keys(options).filter((each) => !known.includes(each))) {
    const message = `${call} has no option "${key}", and ignores it. Available options: ${known.join(', ')}.`;
    if (!emittedWarnings.has(message))
      process.emitWarning(message, { code: 'HEDGEROW_UNKNOWN_OPTION' });
    emittedWarnings.add(message);
  }
}
