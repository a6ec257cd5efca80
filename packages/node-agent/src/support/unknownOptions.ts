/** Reports options that a call does not know. Programs written for earlier releases may pass some, so those calls only warn. */

/** The warnings that this process has already emitted. */
const warned = new Set<string>();

/** Emits a process warning for each key of `options` that is not in `known`, once for each function and key. */
export function warnOfUnknown(call: string, options: unknown, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null) return;
  for (const key of Object.keys(options).filter((each) => !known.includes(each))) {
    const message = `${call} has no option "${key}", and ignores it. Available options: ${known.join(', ')}.`;
    if (!warned.has(message)) process.emitWarning(message, { code: 'HEDGEROW_UNKNOWN_OPTION' });
    warned.add(message);
  }
}
