/**
 * Decides which Compose project a DNS name leads to. A name that two projects claim leads to neither. A claim outlasts
 * its containers, so that a name does not pass to another project during a restart or a redeployment. It is pure.
 */
/// <reference lib="es2024.collection" />
import { type NameRecord, noProject, type Project, projectsByAddress } from './names.ts';
import type { SentCopy } from './sentCopies.ts';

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

/** The names of one member. `projects` is undefined until the member has reported them, which 0.3.0 never does. */
export interface MemberNames {
  readonly records: readonly NameRecord[];
  readonly projects: readonly Project[] | undefined;
  /** Undefined until the member has reported them, which 0.5.0 never does. */
  readonly copies?: readonly SentCopy[] | undefined;
  /** How often the member has sent its names since this agent's start. */
  readonly replies?: number;
}

/** The result of `settleClaims`. */
export interface Settlement {
  /** The claims to pass to the next call. */
  readonly claims: readonly NameClaim[];
  /** The names that must not resolve, each with its competing claims. */
  readonly withheld: ReadonlyMap<string, readonly NameClaim[]>;
  /** The names that now lead to another project than before, each with the former claim and the present one. */
  readonly passed: ReadonlyMap<string, readonly NameClaim[]>;
}

const hourMs = 3_600_000;

/** How long a claim lasts after the last container with the name was removed. */
export const claimMs: Readonly<Record<'least' | 'withClients' | 'remembered', number>> = {
  /** This covers a redeployment. */
  least: hourMs / 4,
  /** This applies if the name led to the project, and the project still has containers, which may be its clients. */
  withClients: 24 * hourMs,
  /** Until then, the claim only serves to report that the name has passed to another project. */
  remembered: 48 * hourMs,
};

/** The most claims to remember. Those that have ended go first. */
const maxClaims = 20_000;

/** Another member's end of a claim counts only if it is this much later, so that delays in transit never add up. */
const toleranceMs = 60_000;

/** What this host knows of the members at one moment. */
export interface MemberFacts {
  readonly byMember: ReadonlyMap<string, MemberNames>;
  readonly nowMs: number;
  isReachable(member: string): boolean;
}

/** What the members' lists say at one moment. */
interface Present {
  /** The claims of running containers, by `keyOf`. */
  readonly running: ReadonlyMap<string, NameClaim>;
  readonly stopped: ReadonlySet<string>;
  /** The projects that have any container. */
  readonly projects: ReadonlySet<string>;
  /** The members whose projects are unknown. */
  readonly untold: ReadonlySet<string>;
  readonly unreachable: ReadonlySet<string>;
  readonly nowMs: number;
}

/**
 * Updates the claims from the members' lists, and finds the names that more than one project claims. `received` has the
 * claims that other members have sent since the previous call.
 */
export function settleClaims(
  previous: readonly NameClaim[],
  facts: MemberFacts,
  received: readonly NameClaim[],
): Settlement {
  const present = presentIn(facts);
  const all = new Map(previous.map((claim) => [keyOf(claim), renewed(claim, present)]));
  for (const claim of received)
    all.set(keyOf(claim), merged(all.get(keyOf(claim)), claim, present));
  for (const [key, claim] of present.running) if (!all.has(key)) all.set(key, claim);
  const recent = [...all.values()].filter((each) => ageOf(each, present) < claimMs.remembered);
  const isRunning = (claim: NameClaim): boolean => present.running.has(keyOf(claim));
  const claims: NameClaim[] = [];
  const withheld = new Map<string, readonly NameClaim[]>();
  const passed = new Map<string, readonly NameClaim[]>();
  for (const [name, rivals] of Map.groupBy(recent, (claim) => claim.name)) {
    const standing = rivals.filter((claim) => stands(claim, present));
    if (standing.length > 1) withheld.set(name, standing);
    const served = standing.length === 1 ? standing.find(isRunning) : undefined;
    const former = rivals.findLast((claim) => claim !== served && claim.wasServed);
    if (served && former) passed.set(name, [former, served]);
    for (const claim of rivals)
      if (rivals.length > 1 || mayCollide(claim))
        claims.push(claim === served ? { ...claim, wasServed: true } : claim);
  }
  claims.sort((a, b) => ageOf(a, present) - ageOf(b, present));
  return { claims: claims.slice(0, maxClaims), withheld, passed };
}

function keyOf({ name, project }: Pick<NameClaim, 'name' | 'project'>): string {
  return `${name} ${project}`;
}

function presentIn({ byMember, nowMs, isReachable }: MemberFacts): Present {
  const running = new Map<string, NameClaim>();
  const [stopped, projects, untold] = [new Set<string>(), new Set<string>(), new Set<string>()];
  for (const [member, reported] of byMember) {
    if (reported.projects === undefined) {
      untold.add(member);
      continue;
    }
    for (const { name: project, stopped: names } of reported.projects) {
      if (project !== noProject) projects.add(project);
      for (const name of names) stopped.add(keyOf({ name, project }));
    }
    const projectOf = projectsByAddress(reported.projects);
    const withNetwork = new Set(
      reported.projects.flatMap((each) => (each.hasOwnNetwork ? each.name : [])),
    );
    for (const [name, address] of reported.records) {
      const claim = { name, project: projectOf.get(address) ?? noProject, wasServed: false };
      const earlier = running.get(keyOf(claim));
      const members = new Set(earlier?.members).add(member);
      const hasOwnNetwork = withNetwork.has(claim.project) && earlier?.hasOwnNetwork !== false;
      running.set(keyOf(claim), { ...claim, members: [...members], hasOwnNetwork });
    }
  }
  const unreachable = new Set([...byMember.keys()].filter((member) => !isReachable(member)));
  return { running, stopped, projects, untold, unreachable, nowMs };
}

/**
 * A stopped container keeps a claim but makes none, so that a project that was stopped long ago disturbs no other. A
 * member that has not answered since this agent's start keeps its claims too.
 */
function renewed({ goneAt, ...claim }: NameClaim, present: Present): NameClaim {
  const running = present.running.get(keyOf(claim));
  if (running !== undefined)
    return { ...claim, members: running.members, hasOwnNetwork: running.hasOwnNetwork };
  const isRetained =
    present.stopped.has(keyOf(claim)) ||
    wentWithHost({ ...claim, goneAt }, present) ||
    (goneAt === undefined && claim.members.some((member) => present.untold.has(member)));
  return isRetained ? claim : { ...claim, goneAt: goneAt ?? present.nowMs };
}

/**
 * True if the name led to containers that disappeared shortly before their host became unreachable. They may return with
 * it: a host that shuts down stops its Podman containers first, which looks like their removal.
 */
function wentWithHost(claim: NameClaim, present: Present): boolean {
  const isHostOff = claim.members.some((member) => present.unreachable.has(member));
  return isHostOff && claim.wasServed && ageOf(claim, present) < claimMs.least;
}

/** Combines this host's claim with another member's. The one that lasts longer wins, so that all hosts wait alike. */
function merged(own: NameClaim | undefined, received: NameClaim, present: Present): NameClaim {
  const other = renewed(received, present);
  if (own === undefined) return other;
  const isLater = (received.goneAt ?? 0) > (own.goneAt ?? Number.POSITIVE_INFINITY) + toleranceMs;
  const longer = other.goneAt === undefined || isLater ? other : own;
  return {
    ...longer,
    wasServed: own.wasServed || other.wasServed,
    hasOwnNetwork: own.hasOwnNetwork ?? other.hasOwnNetwork,
  };
}

function ageOf({ goneAt }: NameClaim, { nowMs }: Present): number {
  return nowMs - (goneAt ?? nowMs);
}

/** True if the claim keeps other projects from the name. Removing a project that came second frees the name at once. */
function stands(claim: NameClaim, present: Present): boolean {
  if (claim.goneAt === undefined) return true;
  const hasContainers = present.projects.has(claim.project);
  if (!claim.wasServed && !hasContainers) return false;
  const lastsMs = claim.wasServed && hasContainers ? claimMs.withClients : claimMs.least;
  return ageOf(claim, present) < lastsMs;
}

/**
 * False for the many names that are not worth remembering: those of containers outside Compose, those that contain
 * their project, and container ids.
 */
function mayCollide({ name, project }: NameClaim): boolean {
  if (project === noProject || /^[0-9a-f]{12}$/.test(name)) return false;
  const isOfContainer = /[-_](\d+|[0-9a-f]{12})$/.test(name) && name.startsWith(project);
  return !isOfContainer && !name.endsWith(`.${project}`);
}
