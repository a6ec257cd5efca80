// Faults that cut a container off, and that the agent cannot repair. `doctor` runs on the local host, and cannot read the remote one's rules.

import type { Runtime } from './runtimes.ts';

/** One way to break a path. */
interface Breakage {
  readonly on: 'local' | 'remote';
  script(runtime: Runtime): string;
  /** The download that must fail afterwards: from the local container by the remote one, the reverse, or from the server. */
  readonly unreachable: 'local' | 'remote' | 'server';
  /** Matches the message and remedy of a problem that names the cause. */
  cause(remoteName: string): RegExp;
  /** The local host cannot tell this fault from a stopped container. Its `doctor` must refer to the remote one, which must fail. */
  readonly isReferred?: boolean;
}

function drop(hook: string, match: string): () => string {
  return () =>
    `nft 'table inet mistake { chain blocker { type filter hook ${hook} priority -5; ${match} drop; }; }'`;
}

export type BreakageName =
  | 'tunnel-port'
  | 'large-packets'
  | 'local-forwarding'
  | 'remote-forwarding'
  | 'way-out'
  | 'pruned-network';

export const breakages: Record<BreakageName, Breakage> = {
  'tunnel-port': {
    on: 'remote',
    script: drop('prerouting', 'udp dport 4710'),
    unreachable: 'remote',
    cause: (remote) => new RegExp(`${remote}.*UDP port 4710`),
  },
  'large-packets': {
    on: 'remote',
    script: drop('prerouting', 'udp dport 4710 meta length > 1360'),
    unreachable: 'local',
    cause: () => /tunnel-mtu:? 1[23]\d\d/,
  },
  'local-forwarding': {
    on: 'local',
    script: drop('forward', ''),
    unreachable: 'remote',
    cause: () => /mistake blocker/,
  },
  'remote-forwarding': {
    on: 'remote',
    script: drop('forward', ''),
    unreachable: 'remote',
    cause: () => /mistake blocker/,
    isReferred: true,
  },
  'way-out': {
    on: 'local',
    script: drop('forward', 'oifname eth0'),
    unreachable: 'server',
    cause: () => /eth0/,
  },
  'pruned-network': {
    on: 'local',
    script: ({ prune }) => prune,
    unreachable: 'local',
    cause: () => /network.*hedgerow up/,
  },
};
