/** Decides whether one member's copy of a stateful service runs, is stopped or was removed. It is pure. */
import type { MemberFacts, MemberNames } from './claims.ts';
import type { Container, SentServiceCopy, Service } from './sentCopies.ts';

/** One member's copy of a service. */
export interface ServiceCopy extends Container {
  readonly member: string;
  readonly state: 'running' | 'stopped' | 'unreachable';
  /**
   * The number of the member's reply in which this host first saw the copy beside another. A dead member seems reachable
   * for a while, so only a later reply proves that the copies have run together. It is absent from then on.
   */
  readonly firstSeenIn?: number | undefined;
}

/** A running container's name and address. `project` is undefined until the member has reported it. */
export interface Holder {
  readonly name: string;
  readonly member: string;
  readonly address: string;
  readonly project: string | undefined;
  readonly isStateful: boolean;
}

/** What this host knows of its own containers beyond its list of names. */
export interface OwnContainers {
  /** Returns the running container that has this address. */
  runningAt(address: string): Container | undefined;
  /** Returns the stopped container of a service. `before` is the one that this host last saw. */
  findStopped(service: Service, before: Container | undefined): Container | undefined;
}

/** What a host needs to tell the state of a copy. */
export interface CopyStateFacts extends MemberFacts {
  readonly self: string;
  readonly own: OwnContainers;
}

/** The evidence for a copy on one member. */
interface CopyEvidence {
  readonly holder: Holder | undefined;
  readonly before: ServiceCopy | undefined;
  /** The copy as any member has reported it. */
  readonly reported: SentServiceCopy | undefined;
}

/** Returns a member's copy of a service, or undefined if it has none. */
export function serviceCopyOnMember(
  member: string,
  service: Service,
  evidence: CopyEvidence,
  facts: CopyStateFacts,
): ServiceCopy | undefined {
  const names = facts.byMember.get(member);
  if (names === undefined) return undefined;
  if (member === facts.self) return ownServiceCopy(service, names, evidence, facts);
  const { holder, before, reported } = evidence;
  const selfReportedCopy = names.copies?.find(
    (each) =>
      each.member === member && each.name === service.name && each.project === service.project,
  );
  const { container, runtime } =
    selfReportedCopy ?? before ?? reported ?? findContainer(names, holder, service);
  const isReachable = facts.isReachable(member);
  const { replies = 0 } = names;
  const firstSeenIn = before === undefined ? replies : before.firstSeenIn;
  const haveRunTogether = reported !== undefined || firstSeenIn === undefined;
  const hasRepliedSince = replies > (firstSeenIn ?? 0);
  const copy = { member, container, runtime };
  if (holder !== undefined) {
    if (haveRunTogether || hasRepliedSince)
      return { ...copy, state: isReachable ? 'running' : 'unreachable' };
    // The list of a member that has just reconnected is outdated until it replies.
    const isListCurrent = isReachable && before?.state !== 'unreachable';
    return { ...copy, state: isListCurrent ? 'running' : 'unreachable', firstSeenIn };
  }
  // A list from before this agent's start, or of a member that was unreachable, proves no common run.
  const hasJustStopped = before?.state === 'running' && firstSeenIn !== 0;
  if (!haveRunTogether && !hasJustStopped) return undefined;
  if (!isReachable || replies === 0) return { ...copy, state: 'unreachable' };
  if (selfReportedCopy !== undefined || isListedAsStopped(names, service))
    return { ...copy, state: 'stopped' };
  return undefined;
}

function ownServiceCopy(
  service: Service,
  names: MemberNames,
  { holder, before }: CopyEvidence,
  { self, own }: CopyStateFacts,
): ServiceCopy | undefined {
  const findStoppedCopy = (): Container | undefined =>
    own.findStopped(service, before) ?? (isListedAsStopped(names, service) ? before : undefined);
  const found = holder
    ? (own.runningAt(holder.address) ?? before ?? findContainer(names, holder, service))
    : findStoppedCopy();
  if (found === undefined) return undefined;
  const { container, runtime, id } = found;
  return { member: self, container, runtime, id, state: holder ? 'running' : 'stopped' };
}

/** A member lists a container's own name before its aliases, unless another container has those too. */
function findContainer(
  { records }: MemberNames,
  holder: Holder | undefined,
  service: Service,
): Container {
  const [container] = records.find(([, address]) => address === holder?.address) ?? [service.name];
  return { container };
}

function isListedAsStopped({ projects = [] }: MemberNames, { name, project }: Service): boolean {
  return projects.some((each) => each.name === project && each.stopped.includes(name));
}
