/** Tells the agent the names of Docker's containers. Each pass lists all of them, so a missed event leaves nothing behind. */
import { existsSync, rmSync } from 'node:fs';
import { type ClientRequest, request } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { dnsProbePath } from '@hedgerow/core/internal/podNames';
import type { Log } from '../../contract/log.ts';
import { type DockerNames, dockerNamesPath, endpointKey } from '../../host/dns/dockerFile.ts';
import { replaceFile } from '../../host/dns/hostsFiles.ts';
import { get } from './engine.ts';

interface Options {
  readonly runDir: string;
  readonly engine: string;
  readonly lookMs: number;
  readonly log: Pick<Log, 'warn'>;
  /** Counts Docker's requests for addresses. */
  requestCount(): number;
}

interface Endpoint {
  readonly MacAddress?: string;
  readonly IPAddress?: string;
  readonly GlobalIPv6Address?: string;
  readonly Aliases?: readonly string[] | null;
}

interface Inspected {
  readonly Name: string;
  readonly NetworkSettings?: { readonly Networks?: Readonly<Record<string, Endpoint>> | null };
}

/** Events within this time share one pass. */
const batchMs = 200;
/** The driver waits this long while names are off, or after Docker failed to answer. */
const retryMs = 2000;

const filters = {
  type: ['container', 'network'],
  event: ['start', 'die', 'rename', 'connect', 'disconnect'],
};
const eventsPath = `/events?filters=${encodeURIComponent(JSON.stringify(filters))}`;

/** Keeps the file of names current until the signal aborts. It calls Docker only while names are on. */
export async function followNames(options: Options, signal: AbortSignal): Promise<void> {
  let lastFailure = '';
  while (!signal.aborted) {
    try {
      const path = dockerNamesPath(options.runDir);
      if (existsSync(dnsProbePath(options.runDir))) {
        await followEvents(options, signal);
        await untilDockerReturns(options, signal);
      } else if (existsSync(path)) rmSync(path);
    } catch (error) {
      const { message } = error as Error;
      if (message !== lastFailure && !signal.aborted)
        options.log.warn({}, `cannot update the names of containers, and will retry: ${message}`);
      lastFailure = message;
    }
    await sleep(retryMs, undefined, { signal }).catch(() => undefined);
  }
}

/** Waits for Docker's next request, or for the next look. An earlier call would make systemd start a Docker that the user has just stopped. */
async function untilDockerReturns(options: Options, signal: AbortSignal): Promise<void> {
  const { runDir, lookMs, requestCount } = options;
  const before = requestCount();
  const endMs = performance.now() + lookMs;
  while (requestCount() === before && performance.now() < endMs && existsSync(dnsProbePath(runDir)))
    await sleep(batchMs, undefined, { signal });
}

/** Returns when Docker closes its stream of events, or when names are turned off. */
async function followEvents(
  { runDir, engine, lookMs }: Options,
  signal: AbortSignal,
): Promise<void> {
  let dueMs = 0;
  const events = subscribe(engine, () => {
    dueMs = 0;
  });
  try {
    while (!events.destroyed && existsSync(dnsProbePath(runDir))) {
      if (performance.now() >= dueMs) {
        dueMs = performance.now() + lookMs;
        replaceFile(dockerNamesPath(runDir), JSON.stringify(await listNames(engine, signal)));
      }
      await sleep(batchMs, undefined, { signal });
    }
  } finally {
    events.destroy();
  }
}

/** Calls `onChange` once the subscription stands, and after each event. The request is destroyed when the stream ends. */
function subscribe(socketPath: string, onChange: () => void): ClientRequest {
  const call = request({ socketPath, path: eventsPath, agent: false }, (response) => {
    response.on('data', onChange).on('close', () => call.destroy());
    onChange();
  });
  return call.on('error', () => call.destroy()).end();
}

/** Inspects each running container, because Docker's list omits the aliases, which include the names of Compose services. */
async function listNames(engine: string, signal: AbortSignal): Promise<DockerNames> {
  const names: Record<string, readonly string[]> = {};
  const listed = (await get(engine, '/containers/json', signal)) as readonly { Id: string }[];
  for (const { Id } of listed) {
    const found = (await get(engine, `/containers/${Id}/json`, signal)) as Inspected | undefined;
    if (found === undefined) continue;
    for (const endpoint of Object.values(found.NetworkSettings?.Networks ?? {})) {
      const { MacAddress = '', IPAddress, GlobalIPv6Address, Aliases } = endpoint;
      for (const address of [IPAddress, GlobalIPv6Address])
        if (address)
          names[endpointKey(MacAddress, address)] = [found.Name.slice(1), ...(Aliases ?? [])];
    }
  }
  return names;
}
