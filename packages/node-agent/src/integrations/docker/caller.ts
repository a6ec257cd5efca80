/**
 * Finds out for which container Docker before 29 requests an address. The request names none.
 *
 * Docker holds a container's lock while it starts or connects it, and cannot inspect it without that lock
 * (`containerStart`, `ConnectToNetwork` and `ContainerInspect` in moby 20.10 to 28). So while the request is open, a
 * container that Docker does inspect is not the caller. If Docker inspects all but one, that one is. Time limits only
 * decide when to give up, and never which container it is.
 *
 * A container that already runs on the request's network needs no inspection, because Docker refuses a second endpoint
 * before it requests an address (`CreateEndpoint`).
 */
import { withoutTaskId } from '@hedgerow/core/internal/podNames';
import { get, readContainer } from './engine.ts';

/** The search ends when Docker has answered nothing for this long: several containers are locked, or Docker is starting. */
const stallMs = 1_000;
/** How many containers are inspected at a time. */
const mostAtOnce = 8;

interface Listed {
  readonly Id: string;
  readonly State: string;
  /** The container's name after a slash, and `/PARENT/ALIAS` for each legacy link to it. */
  readonly Names?: readonly string[] | null;
  readonly NetworkSettings?: { readonly Networks?: Readonly<Record<string, Endpoint>> | null };
}

interface Endpoint {
  readonly NetworkID?: string;
  readonly MacAddress?: string;
  readonly IPAddress?: string;
  readonly GlobalIPv6Address?: string;
}

/** What the driver knows about the open request. */
interface Clues {
  /** Chooses the names that are worth a search. */
  select(names: readonly string[]): ReadonlySet<string>;
  /** True if the request's network has allocated this address to this MAC address. */
  isOnNetwork(address: string, mac: string): boolean;
}

/** The outcome of a search: the caller's name, or that the caller is none of the wanted containers, or neither. */
export type Caller = { readonly name: string } | 'other' | 'unknown';

/**
 * Identifies the caller if it is one of the stopped containers whose names `select` returns. Call it only while Docker
 * waits for the answer to its request.
 */
export function findCaller(engine: string, clues: Clues, end: AbortSignal): Promise<Caller> {
  return new Promise((resolve) => {
    let isOver = false;
    const timer = setTimeout(() => finish('unknown'), stallMs);
    function finish(caller: Caller): void {
      isOver = true;
      clearTimeout(timer);
      resolve(caller);
    }
    function proceed(): boolean {
      if (!isOver) timer.refresh();
      return !isOver;
    }
    // A signal of its own keeps the open requests of many searches from exceeding the limit of listeners on `end`.
    const search = { engine, signal: AbortSignal.any([end]), proceed, finish };
    eliminate(search, clues).catch(() => finish('unknown'));
  });
}

interface Search {
  readonly engine: string;
  readonly signal: AbortSignal;
  /** Notes that Docker has answered. Returns false once the search is over. */
  readonly proceed: () => boolean;
  readonly finish: (caller: Caller) => void;
}

async function eliminate(
  { engine, signal, proceed, finish }: Search,
  { select, isOnNetwork }: Clues,
): Promise<void> {
  const listed = (await get(engine, '/containers/json?all=1', signal)) as readonly Listed[];
  if (!proceed()) return;
  const stopped = listed.filter(({ State }) => State !== 'running');
  const wanted = select(stopped.map(nameOf));
  const suspects = new Set(stopped.filter((container) => wanted.has(nameOf(container))));
  // Other running containers must be ruled out too, because `docker network connect` requests an address for one.
  const left = new Set([...suspects, ...withoutAttached(listed, isOnNetwork)]);
  const queue = [...left];
  async function judge(): Promise<void> {
    const [last] = suspects;
    if (last === undefined) return finish('other');
    if (left.size > 1) return;
    // Give Docker one more round trip to inspect the last container, in case the caller is no container at all.
    await get(engine, '/containers/json?limit=1', signal);
    finish(suspects.has(last) ? { name: nameOf(last) } : 'other');
  }
  async function inspectNext(): Promise<void> {
    for (let next = queue.shift(); next !== undefined && proceed(); next = queue.shift()) {
      if (!(await readContainer(engine, next.Id, signal)).ok) return finish('unknown');
      left.delete(next);
      suspects.delete(next);
      await judge();
    }
    proceed();
  }
  if (suspects.size === 0) return finish('other');
  await Promise.all([...Array.from({ length: mostAtOnce }, inspectNext), judge()]);
}

/** Omits the containers that run on the request's network. One endpoint of each network shows which that is. */
function withoutAttached(
  listed: readonly Listed[],
  isOnNetwork: Clues['isOnNetwork'],
): readonly Listed[] {
  const verdicts = new Map<string, boolean>();
  function isAttached({
    NetworkID,
    MacAddress = '',
    IPAddress,
    GlobalIPv6Address,
  }: Endpoint): boolean {
    const addresses = [IPAddress, GlobalIPv6Address].flatMap((address) => address || []);
    if (!NetworkID || addresses.length === 0) return false;
    const verdict =
      verdicts.get(NetworkID) ?? addresses.some((address) => isOnNetwork(address, MacAddress));
    verdicts.set(NetworkID, verdict);
    return verdict;
  }
  return listed.filter(
    ({ State, NetworkSettings }) =>
      State !== 'running' || !Object.values(NetworkSettings?.Networks ?? {}).some(isAttached),
  );
}

function nameOf({ Names }: Listed): string {
  return withoutTaskId(Names?.find((name) => name.lastIndexOf('/') === 0)?.slice(1) ?? '');
}
