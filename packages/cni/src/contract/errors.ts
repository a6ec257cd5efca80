/** Errors as the CNI specification writes them, section "Error". */
import type { Result } from '@hedgerow/core';

/** CNI error codes. The specification defines 1 to 99; codes from 100 are specific to Hedgerow. */
export const errorCode = {
  version: 1,
  environment: 4,
  io: 5,
  decode: 6,
  config: 7,
  tryAgain: 11,
  notAvailable: 50,
  /** STATUS: the plugin is not available, and running containers may have limited connectivity. */
  limited: 51,
  /** A bug in the plugin. */
  internal: 100,
  /** Another user could have written to the run directory. */
  unsafeRunDirectory: 101,
  /** The run directory was written by another version. */
  otherLayout: 102,
  /** A requested address cannot be allocated. */
  requestRefused: 103,
  /** CHECK: the allocated addresses differ from the previous result. */
  mismatch: 104,
  /** ADD for an attachment that already has addresses. */
  held: 105,
} as const;

/** A CNI error, which the runtime displays. docs/reference/cni.md lists the codes. */
export interface CniError {
  readonly code: number;
  /** A short description of the problem. */
  readonly msg: string;
  /** An explanation of the error, with advice for the operator. */
  readonly details: string;
}

export type CniResult<T> = Result<T, CniError>;

export function cniError(
  code: keyof typeof errorCode,
  msg: string,
  details: string,
): { readonly ok: false; readonly error: CniError } {
  return { ok: false, error: { code: errorCode[code], msg, details } };
}
