/**
 * Decides which Compose project a DNS name leads to. A name that two projects claim leads to neither. Once a name has
 * led to a project, that claim never ends, because no host can tell when its last client is gone. It is pure.
 */
import { type NameRecord, noProject, type Project, projectsByAddress } from './names.ts';
import type { SentServiceCopy } from './sentCopies.ts';

/** A project has this name, or had it recently. */
export interface NameClaim {
  readonly name: string;
  readonly project: string;
  /** The members on which the project's containers last ran with the name. */
  readonly members: readonly string[];
  /** True if this host has resolved the name to the project, so that clients may depend on it. */
  readonly wasServed: boolean;
  /** True if the project last ran with a network of its own on all those members, and so needs no short name of ours. */
  readonly hasOwnNetwork?: boolean | undefined;
  /** Since when no container of the project has the name, in milliseconds since the epoch. */
  readonly goneAt?: number | undefined;
}

/** The names of one member. `projects` is undefined until the member has reported them. */
export interface MemberNames {
  readonly records: readonly NameRecord[];
  readonly projects: readonly Project[] | undefined;
  /** Undefined until the member has reported them. */
  readonly copies?: readonly SentServiceCopy[] | undefined;
  /** How often the member has sent its names since this agent's start. */
  readonly replies?: number;
}

/** The result of `resolveClaims`. */
export interface ResolvedClaims {
  /** The claims to pass to the next call. */
  readonly claims: readonly NameClaim[];
  /** The names that must not resolve, each with its competing claims. */
  readonly withheld: ReadonlyMap<string, readonly NameClaim[]>;
}

/** How long a claim that was never served outlasts its containers, while the project has others. It covers a redeployment. */
export const unservedClaimMs: number = 15 * 60_000;

/** The most claims to remember. Those that have ended go first. */
const maxClaims = 20_000;

/** Another member's end of a claim counts only if it is this much later, so that delays in transit never add up. */
const claimEndToleranceMs = 60_000;

/** What this host knows of the members at one moment. */
export interface MemberFacts {
  readonly byMember: ReadonlyMap<string, MemberNames>;
  readonly nowMs: number;
  isReachable(member: string): boolean;
}

/** What the members' lists say at one moment. */
interface MemberSnapshot {
  /** The claims of running containers, by `keyOf`. */
  readonly running: ReadonlyMap<string, NameClaim>;
  readonly stopped: ReadonlySet<string>;
  /** The projects that have any container. */
  readonly projects: ReadonlySet<string>;
  /** The members whose projects are unknown. */
  readonly unreported: ReadonlySet<string>;
  readonly nowMs: number;
}

/**
 * Updates the claims from the members' lists, and finds the names that more than one project claims. `received` has the
 * claims that other members have sent since the previous call.
 */
export function resolveClaims(
  previous: readonly NameClaim[],
  facts: MemberFacts,
  received: readonly NameClaim[],
): ResolvedClaims {
  const snapshot = takeSnapshot(facts);
  const claimsByKey = new Map(previous.map((claim) => [keyOf(claim), renewClaim(claim, snapshot)]));
  for (const claim of received)
    claimsByKey.set(keyOf(claim), mergeClaims(claimsByKey.get(keyOf(claim)), claim, snapshot));
  for (const [key, claim] of snapshot.running)
    if (!claimsByKey.has(key)) claimsByKey.set(key, claim);
  const activeClaims = [...claimsByKey.values()].filter((each) => isClaimActive(each, snapshot));
  const isRunning = (claim: NameClaim): boolean => snapshot.running.has(keyOf(claim));
  const claims: NameClaim[] = [];
  const withheldByName = new Map<string, readonly NameClaim[]>();
  for (const [name, nameClaims] of Map.groupBy(activeClaims, (claim) => claim.name)) {
    if (nameClaims.length > 1) withheldByName.set(name, nameClaims);
    const servedClaim = nameClaims.length === 1 ? nameClaims.find(isRunning) : undefined;
    for (const claim of nameClaims)
      if (nameClaims.length > 1 || mayCollideAcrossProjects(claim))
        claims.push(claim === servedClaim ? { ...claim, wasServed: true } : claim);
  }
  claims.sort((a, b) => ageMs(a, snapshot) - ageMs(b, snapshot));
  return {
    claims: claims.slice(0, maxClaims),
    withheld: withheldByName,
  };
}

function keyOf({ name, project }: Pick<NameClaim, 'name' | 'project'>): string {
  return `${name} ${project}`;
}

function takeSnapshot({ byMember, nowMs }: MemberFacts): MemberSnapshot {
  const running = new Map<string, NameClaim>();
  const [stopped, projects, unreported] = [new Set<string>(), new Set<string>(), new Set<string>()];
  for (const [member, reported] of byMember) {
    if (reported.projects === undefined) {
      unreported.add(member);
      continue;
    }
    for (const { name: project, stopped: names } of reported.projects) {
      if (project !== noProject) projects.add(project);
      for (const name of names) stopped.add(keyOf({ name, project }));
    }
    const projectByAddress = projectsByAddress(reported.projects);
    const projectsWithNetwork = new Set(
      reported.projects.flatMap((each) => (each.hasOwnNetwork ? each.name : [])),
    );
    for (const [name, address] of reported.records) {
      const claim = { name, project: projectByAddress.get(address) ?? noProject, wasServed: false };
      const earlier = running.get(keyOf(claim));
      const members = new Set(earlier?.members).add(member);
      const hasOwnNetwork =
        projectsWithNetwork.has(claim.project) && earlier?.hasOwnNetwork !== false;
      running.set(keyOf(claim), { ...claim, members: [...members], hasOwnNetwork });
    }
  }
  return { running, stopped, projects, unreported, nowMs };
}

/**
 * A stopped container keeps a claim but makes none, so that a project that was stopped long ago disturbs no other. A
 * member that has not answered since this agent's start keeps its claims too.
 */
function renewClaim({ goneAt, ...claim }: NameClaim, snapshot: MemberSnapshot): NameClaim {
  const running = snapshot.running.get(keyOf(claim));
  if (running !== undefined)
    return { ...claim, members: running.members, hasOwnNetwork: running.hasOwnNetwork };
  const isRetained =
    snapshot.stopped.has(keyOf(claim)) ||
    (goneAt === undefined && claim.members.some((member) => snapshot.unreported.has(member)));
  return isRetained ? claim : { ...claim, goneAt: goneAt ?? snapshot.nowMs };
}

/** Combines this host's claim with another member's. The one that lasts longer wins, so that all hosts wait alike. */
function mergeClaims(
  own: NameClaim | undefined,
  received: NameClaim,
  snapshot: MemberSnapshot,
): NameClaim {
  const renewedReceived = renewClaim(received, snapshot);
  if (own === undefined) return renewedReceived;
  const receivedEndsLater =
    (received.goneAt ?? 0) > (own.goneAt ?? Number.POSITIVE_INFINITY) + claimEndToleranceMs;
  const longerLivedClaim =
    renewedReceived.goneAt === undefined || receivedEndsLater ? renewedReceived : own;
  return {
    ...longerLivedClaim,
    wasServed: own.wasServed || renewedReceived.wasServed,
    hasOwnNetwork: own.hasOwnNetwork ?? renewedReceived.hasOwnNetwork,
  };
}

function ageMs({ goneAt }: NameClaim, { nowMs }: MemberSnapshot): number {
  return nowMs - (goneAt ?? nowMs);
}

/** True if the claim keeps other projects from the name. Removing a project that came second frees the name at once. */
function isClaimActive(claim: NameClaim, snapshot: MemberSnapshot): boolean {
  if (claim.goneAt === undefined || claim.wasServed) return true;
  return snapshot.projects.has(claim.project) && ageMs(claim, snapshot) < unservedClaimMs;
}

/**
 * False for the many names that are not worth remembering: those of containers outside Compose, those that contain
 * their project, and container ids.
 */
function mayCollideAcrossProjects({ name, project }: NameClaim): boolean {
  if (project === noProject || /^[0-9a-f]{12}$/.test(name)) return false;
  const isContainerName = /[-_](\d+|[0-9a-f]{12})$/.test(name) && name.startsWith(project);
  return !isContainerName && !name.endsWith(`.${project}`);
}
