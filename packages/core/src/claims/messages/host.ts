/**
 * The host interface and the refusals for checks of the run directory: whether it is safe, whether its blocks are
 * confirmed, and which pools it has. The plugin and the library's allocator share them, so both report the same errors.
 */
import type { Refusal } from '../../result.ts';
import type { FileRefusal } from '../layout/poolFile.ts';
import { errnoText } from '../layout/writeCheck.ts';
import type { FileErrorCode, Files } from '../types.ts';

/** The files, clocks and ids of its machine that an allocating process needs. */
export interface Host {
  readonly files: Files;
  /** Wall clock in milliseconds since the epoch, as for cooldowns. The heartbeat does not use it. */
  wallMs(): number;
  /** `/proc/uptime` in seconds: the clock that the agent's heartbeat uses. */
  uptimeSeconds(): number;
  /** Effective user id. */
  uid(): number;
  /** Returns the id of the machine's current boot, from `/proc/sys/kernel/random/boot_id`. */
  bootId(): string;
  /** True if a process listens on this Unix socket. It tells an agent that is too busy for heartbeats from one that is not running. */
  isListening?(path: string): boolean;
}

/**
 * Why the run directory cannot be used.
 * - `unsafe-run-directory`: another user could have written it.
 * - `other-layout`: a version with another layout created it.
 * - `io`: it cannot be read.
 * - `not-started`: no agent has been ready since the machine booted.
 * - `silent`: too much time has passed since the agent confirmed that this node owns its open blocks.
 * - `unknown-pool`: there is no such pool.
 */
export type HostRefusal = Refusal<
  'unsafe-run-directory' | 'other-layout' | 'io' | 'not-started' | 'silent' | 'unknown-pool'
> & {
  /** What the refusal means, and what the operator should do. */
  readonly advice: string;
};

/** A refusal as a result. */
type Refused = { readonly ok: false; readonly error: HostRefusal };

/** Refuses the use of the run directory, with a message that says what is wrong and advice for the operator. */
export function refuseHost(code: HostRefusal['code'], message: string, advice: string): Refused {
  return { ok: false, error: { code, message, advice } };
}

/** Returns the refusal for a file operation that failed. */
export function ioProblem(doing: string, code: FileErrorCode): Refused {
  return refuseHost(
    'io',
    `cannot ${doing}: ${errnoText(code)}`,
    'nothing was changed by this step',
  );
}

/** The refusal for a file in the run directory that is damaged, or has another layout version. */
export function fileProblem({ code, message }: FileRefusal): Refused {
  return code === 'other-layout'
    ? refuseHost(code, 'another version of Hedgerow created the run directory', message)
    : refuseHost('io', 'the run directory is damaged', message);
}
