/** Converts the run directory's refusals to CNI errors. */
import type { Result } from '@hedgerow/core';
import { type FileErrorCode, type HostRefusal, ioProblem } from '@hedgerow/core/internal/claims';
import { type CniResult, cniError, type errorCode } from './contract/errors.ts';

type CniCodesByRefusal = Readonly<Record<HostRefusal['code'], keyof typeof errorCode>>;

const defaultCniCodes: CniCodesByRefusal = {
  'unsafe-run-directory': 'unsafeRunDirectory',
  'other-layout': 'otherLayout',
  io: 'io',
  'not-started': 'tryAgain',
  silent: 'tryAgain',
  'unknown-pool': 'config',
};

/** Converts a refusal to a CNI error. `codes` overrides the default codes, which are those of ADD. */
export function toCniResult<T>(
  result: Result<T, HostRefusal>,
  codes: Partial<CniCodesByRefusal> = {},
): CniResult<T> {
  if (result.ok) return result;
  const { code, message, advice } = result.error;
  return cniError(codes[code] ?? defaultCniCodes[code], message, advice);
}

/** Returns the CNI error for a failed file operation. */
export function ioError(action: string, code: FileErrorCode): CniResult<never> {
  return toCniResult<never>(ioProblem(action, code));
}
