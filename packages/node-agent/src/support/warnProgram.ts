/** Tells a program that embeds the library of something that needs its operator. */

/** Writes a warning to the program's logger, if it has one. It is also a process warning, which programs listen for. */
export function warnProgram(
  log: { warn(fields: object, message: string): void } | undefined,
  code: `HEDGEROW_${string}`,
  message: string,
  detail?: string,
): void {
  const fields = { code, ...(detail !== undefined && { detail }) };
  log?.warn(fields, message);
  process.emitWarning(message, fields);
}
