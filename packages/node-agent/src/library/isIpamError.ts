/** Gives a type to the errors that `must` throws for the calls of `openIpam` and `Ipam`. */
import { RefusalError } from '@hedgerow/core';
import type { IpamError, IpamErrorCode } from '../contract/ipam.ts';
import { errorCodes } from './errors.ts';

/** True if `must` threw the error with one of these codes or, if none is given, with any `IpamErrorCode`. */
export function isIpamError<Code extends IpamErrorCode = IpamErrorCode>(
  error: unknown,
  ...codes: readonly Code[]
): error is RefusalError & IpamError & { readonly code: Code } {
  const wantedCodes: readonly string[] = codes.length > 0 ? codes : Object.keys(errorCodes);
  return error instanceof RefusalError && wantedCodes.includes(error.code);
}
