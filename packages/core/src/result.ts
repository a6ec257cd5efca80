/** A value or a refusal. Invalid input is returned as a refusal; only bugs in Hedgerow throw. */
export type Result<T, E = Refusal> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: E };

/**
 * Why an operation was refused, as plain data. `code` is stable and meant for programs. `message` tells a person what
 * is wrong, what it means and what to do.
 */
export interface Refusal<Code extends string = string> {
  readonly code: Code;
  readonly message: string;
}

/** Returns a successful result. */
export function ok<T>(value: T): { readonly ok: true; readonly value: T } {
  return { ok: true, value };
}

/** Returns a refusal with a stable code and a human-readable message. */
export function refuse<Code extends string>(
  code: Code,
  message: string,
): { readonly ok: false; readonly error: Refusal<Code> } {
  return { ok: false, error: { code, message } };
}

/** A refusal as an exception. `must` throws it. It also has the refusal's further fields, such as `cause`. */
export class RefusalError extends Error {
  override readonly name = 'RefusalError';
  /** The stable code of the refusal. */
  readonly code: string;

  /** The error's message starts with the code. */
  constructor({ code, message, ...details }: Refusal) {
    super(`${code}: ${message}`);
    this.code = code;
    Object.assign(this, details, { name: this.name });
  }
}

/** Returns the value of a result, or throws a `RefusalError`. */
export function must<T>(result: Result<T>): T {
  if (result.ok) return result.value;
  throw new RefusalError(result.error);
}
