/** The next steps that the agent's own messages advise: commands for an operator, and calls for the program of a library member. */
import { explainReserved } from '@hedgerow/core/internal/book';
import type { LibraryKind } from '@hedgerow/core/internal/diagnostics';

interface AdviceTexts {
  readonly status: string;
  readonly ignoreDefinitions: string;
  /** For members that hold up a new feature. */
  readonly removeOutdated: string;
  readonly wrongKey: string;
  readonly slowHandshake: string;
  /** For a join that no member answered. */
  readonly joinElsewhere: string;
  readonly explainReserved: typeof explainReserved;
  addPool(spec: string): string;
  changePool(pool: string, prefix: string, settings: readonly string[]): string;
  grow(pool: string, prefix: string): string;
  forget(member: string): string;
  /** For lost members without which the others have no quorum. */
  forgetMajority(members: readonly string[]): string;
}

const cliAdvice: AdviceTexts = {
  status: '"hedgerow status"',
  ignoreDefinitions: '--column poolDefinitions=',
  removeOutdated:
    'run "hedgerow forget" for a host that is permanently off, or "hedgerow member revoke" for one that never started.',
  wrongKey:
    'Get a new token from a host. If this host is already a member, stop its agent, run "hedgerow key renew TOKEN", and start it again.',
  slowHandshake: 'Run "hedgerow doctor" on that host.',
  joinElsewhere:
    'If the hosts in the token are permanently off, create a new token on a running operator.',
  explainReserved,
  addPool: (spec) => `run "hedgerow pool add ${spec}"`,
  changePool: (pool, _, settings) => `run "hedgerow pool set ${pool} ${settings.join(' ')}"`,
  grow: (pool, prefix) => `run "hedgerow pool grow ${pool} ${prefix}"`,
  forget: (member) => `run "hedgerow forget ${member}"`,
  forgetMajority: () => 'follow the steps of "hedgerow doctor"',
};

const libraryAdvice: AdviceTexts = {
  status: 'agent.status()',
  ignoreDefinitions: "columns: { poolDefinitions: '' }",
  removeOutdated: 'call remove(id) for a member that is permanently off.',
  wrongKey: 'Check that the address leads to a member of this cluster.',
  slowHandshake: 'Check the network to that host.',
  joinElsewhere:
    'If the hosts in the invitation are off, set `peers` to the address of one that runs, or call invite() on it.',
  explainReserved(pool, block, reason) {
    const set = (setting: string): string => `call setPool('${pool.name}=PREFIX,${setting}')`;
    const addStatic = `${set('static=ADDRESS')}, repeating the pool's other \`static\` properties`;
    if (reason === 'pool-excluded')
      return `pool ${pool.name} excludes it, as agent.pools() shows; request another`;
    if (reason === 'outside-range')
      return `it is outside the ranges of pool ${pool.name}; request another, or ${addStatic}`;
    if (reason === 'gateway' && pool.gateway === 'none')
      return `a bridge takes the first address of pool ${pool.name}, even with gateway=none; request another, or, if no bridge uses it, ${addStatic}`;
    if (reason === 'perhaps-router')
      return `routers often use this address, and pool ${pool.name} has no gateway set: ${set('gateway=ADDRESS')}, or request another`;
    return explainReserved(pool, block, reason);
  },
  addPool: (spec) => `call setPool('${spec}')`,
  changePool: (pool, prefix, settings) => `call setPool('${pool}=${prefix},${settings.join(',')}')`,
  grow: (pool, prefix) => `call setPool('${pool}=${prefix}')`,
  forget: (member) => `call remove('${member}')`,
  forgetMajority: (members) =>
    `call remove([${members.map((each) => `'${each}'`).join(', ')}], { force: true })`,
};

/** Who reads a message: the program of a library member, or else an operator. */
export interface Reader {
  readonly library?: LibraryKind | undefined;
}

/** The steps in the form that this reader can take. */
export function adviceTexts({ library }: Reader): AdviceTexts {
  return library ? libraryAdvice : cliAdvice;
}
