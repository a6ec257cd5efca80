/** The next steps that the agent's own messages advise. */
import { explainReserved } from '@hedgerow/core/internal/book';

/** The steps, in the form that one audience can take. */
export interface AdviceTexts {
  readonly status: string;
  readonly ignoreDefinitions: string;
  /** For members that hold up a new feature. */
  readonly removeOutdated: string;
  readonly wrongKey: string;
  readonly slowHandshake: string;
  /** For a join that no member answered. */
  readonly joinElsewhere: string;
  /** For containers that have addresses of a new pool. */
  readonly otherAllocator: string;
  readonly explainReserved: typeof explainReserved;
  addPool(spec: string): string;
  changePool(pool: string, prefix: string, settings: readonly string[]): string;
  disable(pool: string, prefix: string): string;
  grow(pool: string, prefix: string): string;
  forget(member: string): string;
  /** For lost members without which the others have no quorum. */
  forgetMajority(members: readonly string[]): string;
}

/** The steps as commands, for an operator. */
export const commandAdvice: AdviceTexts = {
  status: '"hedgerow status"',
  ignoreDefinitions: '--column poolDefinitions=',
  removeOutdated:
    'run "hedgerow forget" for a host that is permanently off, or "hedgerow member revoke" for one that never started.',
  wrongKey:
    'Get a new token from a host. If this host is already a member, stop its agent, run "hedgerow key renew TOKEN", and start it again.',
  slowHandshake: 'Run "hedgerow doctor" on that host.',
  joinElsewhere:
    'If the hosts in the token are permanently off, create a new token on a running operator.',
  otherAllocator: 'pass --migrating to take them over from their allocator',
  explainReserved,
  addPool: (spec) => `run "hedgerow pool add ${spec}"`,
  changePool: (pool, _, settings) => `run "hedgerow pool set ${pool} ${settings.join(' ')}"`,
  disable: (pool) => `run "hedgerow pool disable ${pool}"`,
  grow: (pool, prefix) => `run "hedgerow pool grow ${pool} ${prefix}"`,
  forget: (member) => `run "hedgerow forget ${member}"`,
  forgetMajority: () => 'follow the steps of "hedgerow doctor"',
};

/** An option of code that may run before there is a member, and so without its audience. */
export interface Reader {
  /** Default: `commandAdvice`. */
  readonly advice?: AdviceTexts | undefined;
}
