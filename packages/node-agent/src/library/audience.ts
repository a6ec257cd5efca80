/** The wording for the program of a replica or a peer, which makes calls where an operator runs commands. */
import { explainReserved } from '@hedgerow/core/internal/book';
import {
  type LibraryKind,
  libraryRemovalRefusal,
  libraryWarning,
  libraryWording,
  termsByKind,
} from '@hedgerow/core/internal/diagnostics';
import type { AgentOptions } from '../contract/agent.ts';
import type { Audience } from '../member/audience.ts';
import type { AdviceTexts } from '../member/wording/advice.ts';

/** The steps as calls. */
export const callAdvice: AdviceTexts = {
  status: 'agent.status()',
  ignoreDefinitions: "columns: { poolDefinitions: '' }",
  removeOutdated: 'call remove(id) for a member that is permanently off.',
  wrongKey: 'Check that the address leads to a member of this cluster.',
  slowHandshake: 'Check the network to that host.',
  joinElsewhere:
    'If the hosts in the invitation are off, set `peers` to the address of one that runs, or call invite() on it.',
  otherAllocator: 'stop these containers',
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
  disable: (pool, prefix) => `call setPool('${pool}=${prefix},disabled=true')`,
  grow: (pool, prefix) => `call setPool('${pool}=${prefix}')`,
  forget: (member) => `call remove('${member}')`,
  forgetMajority: (members) =>
    `call remove([${members.map((each) => `'${each}'`).join(', ')}], { force: true })`,
};

/** The program that has opened a member of this kind. */
export function programAudience(kind: LibraryKind, { api }: Pick<AgentOptions, 'api'>): Audience {
  // A replica with the local API keeps the commands in steps and remedies.
  const keepsCommands = kind === 'replica' && Boolean(api);
  return {
    terms: termsByKind[kind],
    advice: callAdvice,
    // A program is told about `alone` instead, and `remove` chooses its own order.
    readsHostFacts: false,
    explain(type, entry) {
      const wording = libraryWording(kind, type, entry);
      return keepsCommands ? { message: wording.message } : wording;
    },
    warning: (condition) => (keepsCommands ? condition : libraryWarning(kind, condition)),
    recoveryStyle: () => (keepsCommands ? {} : { kind }),
    forgetRefusal: (cause, member) => libraryRemovalRefusal(kind, cause, member),
    // The alarms tell a program how to replace its member.
    leaveRefusal: ({ detail }) => detail,
  };
}
