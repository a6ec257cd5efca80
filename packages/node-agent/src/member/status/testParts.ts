/** The parts of a member that runs nothing, for tests of its status. */
import { createNode } from '@hedgerow/core/internal/cluster';
import { firstEstate } from '@hedgerow/core/internal/estate';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Versioned } from '@hedgerow/core/internal/register';
import { operatorAudience } from '../audience.ts';
import { noBlockUser } from '../feature.ts';
import type { Parts } from '../runtime/parts.ts';

const pools: readonly Pool[] = [
  { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' },
  { name: 'six', prefix: 'fd00::/48', blockLength: 64, subnet: 'pool' },
];
const genesis = { cluster: 't', nonce: '0'.repeat(32), pools, founders: [], authorities: ['Ka'] };
/** The ballot of the node's register. */
export const ballot: Versioned['ballot'] = { counter: 0, proposer: 'Ka', bootNonce: '' };
const register = { ballot, estate: firstEstate('Ka', []) };

/** The parts of alder (Ka), whose peers are birch (Kb) and cedar (Kc). `gone` lists those that have departed. */
export function node({
  gone = [],
  connected = [],
  quarantined = false,
}: {
  gone?: string[];
  connected?: string[];
  quarantined?: boolean;
} = {}): Parts {
  const members = new Map(
    Object.entries({ Ka: 'alder', Kb: 'birch', Kc: 'cedar' }).map(([id, name]) => [
      id,
      { name, nodeAddresses: [] },
    ]),
  );
  const state = createNode({ member: 'Ka', genesis, register, store: 's', tuning: {} });
  const peers = new Map(connected.map((id) => [id, { connected: true, lastHeardMs: 60 }]));
  return {
    options: { stateDir: '/nonexistent' },
    name: 'alder',
    genesis,
    startedMs: 0,
    env: {
      nowMs: 100.4,
      replica: {
        members,
        present: new Map([...members].filter(([id]) => !gone.includes(id))),
        view: { shares: () => new Map() },
        fences: { of: () => new Map() },
        pins: { inForce: () => [], of: () => undefined },
        levels: { needed: 0, of: () => 0 },
        pools: { current: new Map() },
        registers: { isGone: (id: string) => gone.includes(id) },
        admissions: {
          roots: { founders: [] },
          members: () => [...members.keys()],
          isAdmitted: () => true,
          isRevoked: () => false,
          isEphemeral: () => false,
          mayAdmit: () => true,
          mayOrder: () => true,
          authorities: { current: ['Kx', 'Ky', 'Kz'] },
        },
      },
    },
    shell: { state: { ...state, peers, quarantined } },
    state: { store: { identity: { network: 'sha256:00' } } },
    transport: { dials: () => [] },
    failedChecks: new Map(),
    features: [],
    blocks: { ...noBlockUser, pools: () => pools },
    tasks: idleTasks(),
    audience: operatorAudience(),
  } as unknown as Parts;
}

/** Tasks that have nothing to report. */
export function idleTasks(): Parts['tasks'] {
  const silent = { alarms: () => [], warnings: () => [] };
  return {
    copies: silent,
    duplicates: silent,
    effects: silent,
    contacts: { unknownMembers: () => [] },
    forgetting: {},
    isolation: {},
  } as unknown as Parts['tasks'];
}
