/**
 * Remembers the stateful services of other members that this host's containers of the same project may be using. A copy
 * that starts here later, as by a stray `compose up`, then does not take their name. It is pure.
 */

import type { DockerContainer } from '../containers/rundir/dockerNames.ts';
import type { MemberFacts, MemberNames } from './claims.ts';
import { type MemberRecords, noProject } from './names.ts';
import type { Service } from './sentCopies.ts';

/** A container of the project has run on this host while the name led to the copy on `member`. */
export interface CopyInUse extends Service {
  readonly member: string;
  /**
   * From this wall-clock time on, the name stays with that copy. Until then, the project may be a second installation
   * that is still starting.
   */
  readonly bindsAtMs: number;
}

/** What a host needs to update its list. */
export interface CopyUseFacts extends MemberFacts {
  readonly self: string;
  /** This host's Docker containers. */
  readonly containers: readonly DockerContainer[];
  /** The result of the previous `updateCopiesInUse`. */
  readonly inUseBefore: readonly CopyInUse[];
}

/** How long a project may take to start as a whole, from its first container to its database. */
export const projectStartMs = 30_000;

/** Returns the member whose copy must keep the name on this host, if any. */
export function boundMember(
  { inUseBefore, nowMs }: CopyUseFacts,
  service: Service,
): string | undefined {
  const found = inUseBefore.find((each) => isSameService(each, service));
  return found && found.bindsAtMs <= nowMs ? found.member : undefined;
}

/** Returns the copies in use once this host serves these records. `ownCopies` are the services with a second copy here. */
export function updateCopiesInUse(
  facts: CopyUseFacts,
  served: MemberRecords,
  ownCopies: readonly Service[],
): readonly CopyInUse[] {
  const { self, byMember } = facts;
  const own = byMember.get(self);
  const ownNames = new Set(served.get(self)?.map(([name]) => name));
  // After a boot, the project seems absent until Docker lists it.
  const isProjectHere = (service: Service): boolean =>
    own?.projects?.some(({ name }) => name === service.project) !== false ||
    ownCopies.some((each) => isSameService(each, service));
  const kept = facts.inUseBefore.filter((each) => !ownNames.has(each.name) && isProjectHere(each));
  const current = servedFromOthers(facts, served)
    .filter(({ name }) => !ownNames.has(name))
    .map((copy) => {
      const before = kept.find((each) => isSameService(each, copy));
      // Compose creates all containers before it starts any. Only Docker lists those that have not started.
      const delayMs = isAbsentFromDocker(copy, facts.containers) ? 0 : projectStartMs;
      return { ...copy, bindsAtMs: before?.bindsAtMs ?? facts.nowMs + delayMs };
    });
  return [...kept.filter((each) => !current.some((copy) => isSameService(each, copy))), ...current];
}

/** Lists the served names of other members' stateful containers, for the projects that run on this host too. */
function servedFromOthers(
  { self, byMember }: CopyUseFacts,
  served: MemberRecords,
): readonly Omit<CopyInUse, 'bindsAtMs'>[] {
  const running = new Set(runningProjects(byMember.get(self)));
  return [...served].flatMap(([member, records]) =>
    (byMember.get(member)?.projects ?? [])
      .filter(({ name }) => member !== self && running.has(name))
      .flatMap(({ name: project, stateful = [] }) => {
        const names = records.flatMap(([name, address]) =>
          stateful.includes(address) ? name : [],
        );
        return [...new Set(names)].map((name) => ({ name, project, member }));
      }),
  );
}

function runningProjects(names: MemberNames | undefined): readonly string[] {
  return (names?.projects ?? []).flatMap(({ name, addresses }) =>
    name !== noProject && addresses.length > 0 ? name : [],
  );
}

/** True if the project is Docker's, and has no container of that name here. */
function isAbsentFromDocker(
  { name, project }: Service,
  containers: readonly DockerContainer[],
): boolean {
  const networks = containers.flatMap((each) => (each.project === project ? each.networks : []));
  const names = networks.flatMap((each) => each.names.map((one) => one.toLowerCase()));
  return names.length > 0 && !names.includes(name);
}

function isSameService(one: Service, other: Service): boolean {
  return one.name === other.name && one.project === other.project;
}
