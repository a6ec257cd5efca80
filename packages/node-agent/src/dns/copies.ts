/**
 * Keeps a name from spreading one client's writes over two copies of a database. If stateful containers have one name
 * on several members, a host serves only one member's. Once copies have run together, the host stays with its copy
 * until that is removed, also while it is stopped or its member is unreachable. It is pure.
 */
import type { MemberFacts } from './claims.ts';
import { boundMember, type CopyUseFacts } from './copiesInUse.ts';
import {
  type CopyStateFacts,
  type Holder,
  type ServiceCopy,
  serviceCopyOnMember,
} from './copyState.ts';
import { type MemberRecords, noProject, projectsByAddress } from './names.ts';
import { maxSentCopies, type SentServiceCopy, type Service } from './sentCopies.ts';

/** The copies of one name of a project. */
export interface ServiceCopies extends Service {
  readonly copies: readonly ServiceCopy[];
  /** The member whose copy this host serves. If that copy is removed while no other runs, the choice waits for its return. */
  readonly chosen: string;
}

/** What a host needs to choose among copies. */
export interface CopyFacts extends CopyStateFacts, CopyUseFacts {
  /** The records that this host has served so far. */
  readonly servedBefore: MemberRecords;
  /** The result of the previous `chooseServiceCopies`. */
  readonly copiesBefore: readonly ServiceCopies[];
}

/** Chooses a copy for each stateful name on several members. */
export function chooseServiceCopies(facts: CopyFacts): readonly ServiceCopies[] {
  const holders = Map.groupBy(listNameHolders(facts), ({ name }) => name);
  const copiesFromMembers = [...facts.byMember.values()].flatMap(({ copies = [] }) => copies);
  const multiHostServices = [...holders.values()]
    .filter((all) => all.some(({ member }) => member !== all[0]?.member))
    .flatMap((all) => all.filter(({ isStateful }) => isStateful))
    .map(({ name, project = noProject }) => ({ name, project }));
  const services = new Map(
    [...facts.copiesBefore, ...copiesFromMembers, ...multiHostServices].map(toMapEntry),
  );
  const copiesBeforeByKey = new Map(facts.copiesBefore.map(toMapEntry));
  const sentCopiesByKey = Map.groupBy(copiesFromMembers, keyOf);
  const servedBy = servedMembersByName(facts.servedBefore, [...services.values()]);
  return [...services].flatMap(([key, { name, project }]): ServiceCopies[] => {
    const serviceHolders = (holders.get(name) ?? []).filter(
      (each) => (each.project ?? project) === project,
    );
    if (areStatelessReplicas(serviceHolders, facts)) return [];
    const previous = copiesBeforeByKey.get(key);
    const copies = copiesOf(
      { name, project },
      serviceHolders,
      previous,
      sentCopiesByKey.get(key) ?? [],
      facts,
    );
    if (copies.length < 2 && !copies.some(isStoppedButKeepsClients)) return [];
    const bound = boundMember(facts, { name, project });
    const keepsClients = (copy: ServiceCopy): boolean =>
      copy.member === bound && (copy.state === 'running' || isStoppedButKeepsClients(copy));
    const chosen =
      copies.find(keepsClients)?.member ??
      chooseServingMember(copies, servedBy.get(name) ?? [], previous?.chosen, facts.self);
    return chosen === undefined ? [] : [{ name, project, copies, chosen }];
  });
}

/** Lists this member's copies, and those of the same services that do not run. */
export function copiesToSend(
  all: readonly ServiceCopies[],
  self: string,
): readonly SentServiceCopy[] {
  return all
    .filter(({ copies }) => copies.some(({ member }) => member === self))
    .flatMap(({ name, project, copies }) =>
      copies
        .filter((copy) => copy.member === self || isStoppedButKeepsClients(copy))
        .map(({ member, container, runtime }) => ({ name, project, member, container, runtime })),
    )
    .slice(0, maxSentCopies);
}

/** True for a copy that does not run, and keeps its clients. */
function isStoppedButKeepsClients({ state, firstSeenIn }: ServiceCopy): boolean {
  return state !== 'running' && firstSeenIn === undefined;
}

function keyOf({ name, project }: Service): string {
  return `${name} ${project}`;
}

function toMapEntry<T extends Service>(service: T): [string, T] {
  return [keyOf(service), service];
}

function listNameHolders({ byMember }: MemberFacts): readonly Holder[] {
  return [...byMember].flatMap(([member, { records, projects }]) => {
    const projectOf = projectsByAddress(projects ?? []);
    const statefulAddresses = new Set(projects?.flatMap((each) => each.stateful ?? []));
    return records.map(([name, address]) => ({
      name,
      member,
      address,
      project: projects && (projectOf.get(address) ?? noProject),
      isStateful: statefulAddresses.has(address),
    }));
  });
}

/** Maps the name of each of these services to the members whose records this host has served for it. */
function servedMembersByName(
  served: MemberRecords,
  services: readonly Service[],
): ReadonlyMap<string, readonly string[]> {
  const members = new Map(services.map(({ name }): [string, string[]] => [name, []]));
  for (const [member, records] of served)
    for (const [name] of records) members.get(name)?.push(member);
  return members;
}

/** True if a service runs on several members without state. */
function areStatelessReplicas(holders: readonly Holder[], { isReachable }: MemberFacts): boolean {
  const reachable = holders.map(({ member }) => member).filter((member) => isReachable(member));
  const isStateless = holders.every((each) => each.project !== undefined && !each.isStateful);
  return isStateless && new Set(reachable).size > 1;
}

/** Lists the copies that run, and those that this host or another remembers and that still exist, by member. */
function copiesOf(
  service: Service,
  holders: readonly Holder[],
  previous: ServiceCopies | undefined,
  reported: readonly SentServiceCopy[],
  facts: CopyStateFacts,
): readonly ServiceCopy[] {
  const known = previous?.copies ?? [];
  const members = new Set([...holders, ...known, ...reported].map(({ member }) => member));
  return [...members].sort().flatMap((member) => {
    const isOnMember = (each: { readonly member: string }): boolean => each.member === member;
    const evidence = {
      holder: holders.find(isOnMember),
      before: known.find(isOnMember),
      reported: reported.find(isOnMember),
    };
    return serviceCopyOnMember(member, service, evidence, facts) ?? [];
  });
}

/**
 * Chooses this host's copy if it runs, or else the one that its clients have used. A host that has yet to choose does
 * not guess that a running copy has the right data while another is stopped.
 */
function chooseServingMember(
  copies: readonly ServiceCopy[],
  served: readonly string[],
  chosenBefore: string | undefined,
  self: string,
): string | undefined {
  const running = copies.filter(({ state }) => state === 'running').map(({ member }) => member);
  const awaitedMembers = copies.filter(isStoppedButKeepsClients).map(({ member }) => member);
  if (running.includes(self)) return self;
  const candidates = [...running, ...awaitedMembers];
  const memberInUse =
    candidates.find((member) => served.includes(member)) ??
    candidates.find((member) => member === chosenBefore);
  if (memberInUse !== undefined) return memberInUse;
  if (chosenBefore !== undefined) return running[0] ?? chosenBefore;
  return awaitedMembers[0] ?? running[0] ?? copies[0]?.member;
}
