/**
 * The run directory as a program on the machine finds it: is it safe to use, does its agent know whose the blocks are, which
 * pools are there. The plugin and the allocator ask the same questions, so they give the same answers.
 */
import type { Refusal } from '../../result.ts';
import type { FileRefusal } from '../layout/poolFile.ts';
import { errnoText } from '../layout/trial.ts';
import type { FileErrorCode, Files } from '../types.ts';

/** What such a program needs of its machine. */
export interface Host {
  readonly files: Files;
  /** Wall clock, milliseconds since the epoch. For resting addresses only. */
  wallMs(): number;
  /** `/proc/uptime` in seconds: the clock that the agent's heartbeat uses. */
  uptimeSeconds(): number;
  /** Effective user id. */
  uid(): number;
  /** `/proc/sys/kernel/random/boot_id`. */
  bootId(): string;
  /** True if a process listens on this Unix socket. It tells an agent that is too busy for heartbeats from one that is not running. */
  isListening?(path: string): boolean;
}

/**
 * - `unsafe-run-directory`: somebody else could have written it. - `other-layout`: another version did. - `io`: it cannot be
 * read. - `not-started`: no agent has been up since the machine started. - `silent`: none has confirmed for long whose the
 * blocks are. - `unknown-pool`: there is no such pool.
 */
export type HostRefusal = Refusal<
  'unsafe-run-directory' | 'other-layout' | 'io' | 'not-started' | 'silent' | 'unknown-pool'
> & {
  /** What it means and what to do. */
  readonly advice: string;
};

/** A refusal as a result. */
type Refused = { readonly ok: false; readonly error: HostRefusal };

/** A refusal: what is wrong, and what it means and what to do. */
export function refuseHost(code: HostRefusal['code'], message: string, advice: string): Refused {
  return { ok: false, error: { code, message, advice } };
}

/** A file operation failed. */
export function ioProblem(doing: string, code: FileErrorCode): Refused {
  return refuseHost(
    'io',
    `cannot ${doing}: ${errnoText(code)}`,
    'nothing was changed by this step',
  );
}

/** A file of ours that cannot be used. */
export function fileProblem({ code, message }: FileRefusal): Refused {
  return code === 'other-layout'
    ? refuseHost(code, 'another version of Hedgerow created the run directory', message)
    : refuseHost('io', 'the run directory is damaged', message);
}
