/** Members, Nodes and a Kubernetes API in memory, for the manager's unit tests. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { testAgent } from '../../api/testAgent.ts';
import type { MemberReport } from '../../contract/members.ts';
import type { KubernetesClient, Nodes } from '../client/index.ts';
import { deletedMembers, type Roster, updateRoster } from './roster.ts';
import type { ManagerView } from './view.ts';

/** A member whose name is the first letter of its id. `a` is the manager's own. */
export function member(id: string, more: Partial<MemberReport> = {}): MemberReport {
  const guardians = { members: ['a', 'b', 'c'], quorum: 2 };
  return {
    member: id,
    name: id.charAt(0),
    role: 'operator',
    connected: true,
    isGone: false,
    dial: [],
    guardians,
    ...more,
  };
}

/** A member that does not answer. */
export function silent(id: string, more: Partial<MemberReport> = {}): MemberReport {
  return member(id, { connected: false, ...more });
}

/** The view of `a`, a minute after its start. A Node's name is the first letter of its uid. */
export function viewOf(
  others: readonly MemberReport[],
  uids: readonly string[],
  stored?: Roster,
): ManagerView {
  const facts = { machineId: '', isDraining: false, isOutOfService: false, isLeaving: false };
  const nodes: Nodes = new Map(uids.map((uid) => [uid.charAt(0), { ...facts, uid }]));
  const peers = others
    .filter(({ isGone }) => !isGone)
    .map((each) => ({ ...each, lastHeardMs: null }));
  const status = { ...testAgent.status(), member: 'a', name: 'a', upMs: 60_000, peers };
  const seen = { status, members: [member('a'), ...others], nodes };
  const roster = updateRoster(stored, seen);
  return { ...seen, roster, deleted: deletedMembers(roster, seen) };
}

/** The roster of the members and Nodes `a`, `b` and `c`. */
export const threeNodes: Roster = viewOf([member('b'), member('c')], ['a', 'b', 'c']).roster;

/** What the API has. It lists one Node per page, and the page of the uid `fails` fails. */
export interface ApiState {
  readonly uids: readonly string[];
  readonly pods?: readonly object[] | null;
}

/** A running pod with this address. */
export function podOn(nodeName: string, ip: string, labels: object = {}): object {
  const status = { phase: 'Running', podIPs: [{ ip }] };
  return { metadata: { namespace: 'shop', name: 'web', labels }, spec: { nodeName }, status };
}

/** A client of an API that reads `state` at each request, and stores Secrets. */
export function clientOf(state: ApiState): KubernetesClient {
  const secrets = new Map<string, unknown>();
  const answer = (path: string, body: unknown): Result<unknown> => {
    const { pathname, searchParams } = new URL(path, 'https://api');
    const { uids, pods = [] } = state;
    if (pathname.endsWith('/pods')) return ok({ items: pods });
    if (pathname.endsWith('/nodes')) return nodePage(uids, Number(searchParams.get('continue')));
    if (body !== undefined) secrets.set(pathname, body);
    return secrets.has(pathname) ? ok(secrets.get(pathname)) : refuse('not-found', pathname);
  };
  return {
    namespace: 'hedgerow',
    request: async <T>(_: string, path: string, body?: unknown) => answer(path, body) as Result<T>,
    watch: async () => ok(undefined),
  };
}

function nodePage(uids: readonly string[], at: number): Result<unknown> {
  if (uids[at] === 'fails') return refuse('expired', 'The list has expired.');
  const status = { addresses: [{ type: 'InternalIP', address: `192.0.2.${at + 1}` }] };
  const items = uids.slice(at, at + 1).map((uid) => ({ metadata: { name: uid[0], uid }, status }));
  return ok({ items, metadata: { continue: at + 1 < uids.length ? `${at + 1}` : '' } });
}
