/**
 * Keeps one permanent firewalld policy, which forwards packets that come from the routed pools. firewalld itself accepts replies and
 * published ports. Version 2 applies no policy between two interfaces that are in no zone, so there the pools also get a zone.
 */
import { familyOf } from '../../../support/addresses.ts';
import { shellWord } from '../../../support/text.ts';
import { type KernelAccess, outputOf } from '../access.ts';
import type { Repair } from '../repair.ts';
import { tunnelDevice } from '../tunnel.ts';
import { createObject } from './create.ts';
import {
  acceptedSources,
  isInstalled,
  type Kind,
  listRules,
  nameOf,
  runningFirewalld,
  storedSources,
} from './read.ts';
import { reloadFirewalld } from './reload.ts';

interface Step {
  readonly change: string;
  run(kernel: KernelAccess): Promise<unknown>;
}

/**
 * The source prefixes of a firewalld policy or zone. `stored` or `active` is undefined if the permanent or the running
 * configuration lacks that object.
 */
interface Sources {
  readonly kind: Kind;
  readonly wanted: readonly string[];
  readonly stored: readonly string[] | undefined;
  readonly active: readonly string[] | undefined;
}

const reload: Step = { change: 'firewall-cmd --reload', run: reloadFirewalld };

/**
 * Plans the changes that give the firewalld policy and zone the prefixes in `sources`, or remove both if it is empty.
 */
export async function planFirewalld(
  kernel: KernelAccess,
  network: string,
  sources: readonly string[],
): Promise<readonly Repair[]> {
  if (!isInstalled(kernel)) return [];
  const device = tunnelDevice(network);
  const steps =
    sources.length === 0
      ? await removalSteps(kernel, device)
      : updateSteps(device, await readSources(kernel, device, sources));
  const apply = async (): Promise<undefined> => {
    for (const step of steps) await step.run(kernel);
  };
  return steps.length === 0 ? [] : [{ changes: steps.map(({ change }) => change), apply }];
}

/**
 * Reads the source prefixes of the firewalld policy and zone. Returns nothing while firewalld is stopped: its start
 * changes the kernel's rules, which makes the agent read them again.
 */
async function readSources(
  kernel: KernelAccess,
  device: string,
  wanted: readonly string[],
): Promise<readonly Sources[]> {
  const running = await runningFirewalld(kernel);
  if (running === undefined) return [];
  const stored = storedSources(kernel, 'policy', device);
  const active = stored && (await acceptedSources(kernel, nameOf('policy', device)));
  const policy: Sources = { kind: 'policy', wanted, stored, active };
  if (!running.needsZone) return [policy];
  const own = storedSources(kernel, 'zone', device);
  const zone: Sources = {
    kind: 'zone',
    // Skip prefixes that another zone has. A source can be in only one zone, and the user's zone works as well.
    wanted: wanted.filter((prefix) => own?.includes(prefix) || !running.zoned.includes(prefix)),
    stored: own,
    active: own?.filter((prefix) => running.zoned.includes(prefix)),
  };
  return [zone, policy];
}

function updateSteps(device: string, objects: readonly Sources[]): readonly Step[] {
  const permanent = objects.flatMap((object): readonly Step[] => {
    const { kind, wanted, stored } = object;
    if (stored !== undefined) return sourceSteps(device, object, 'stored');
    const change = `create the firewalld ${kind} ${nameOf(kind, device)} for ${wanted.join(', ')}`;
    return [{ change, run: (kernel) => createObject(kernel, kind, nameOf(kind, device), wanted) }];
  });
  // Reload firewalld if the policy or zone is new, because nothing else activates it.
  if (objects.some(({ active }) => active === undefined)) return [...permanent, reload];
  return [...permanent, ...objects.flatMap((object) => sourceSteps(device, object, 'active'))];
}

/**
 * Returns the commands that update the sources of a firewalld policy or zone. Additions come first, so that the
 * containers of a grown pool always have a rule.
 */
function sourceSteps(device: string, object: Sources, where: 'stored' | 'active'): readonly Step[] {
  const { kind, wanted, [where]: present = [] } = object;
  const target = [
    ...(where === 'stored' ? ['--permanent'] : []),
    `--${kind}=${nameOf(kind, device)}`,
  ];
  const add = wanted.filter((prefix) => !present.includes(prefix));
  const remove = present.filter((prefix) => !wanted.includes(prefix));
  return Object.entries({ add, remove }).flatMap(([verb, prefixes]) => {
    const options = prefixes.map((prefix) =>
      kind === 'zone'
        ? `--${verb}-source=${prefix}`
        : `--${verb}-rich-rule=rule family=ipv${familyOf(prefix)} source address=${prefix} accept`,
    );
    return options.length === 0 ? [] : command('firewall-cmd', ...target, ...options);
  });
}

async function removalSteps(kernel: KernelAccess, device: string): Promise<readonly Step[]> {
  const deletions = (['policy', 'zone'] as const)
    .filter((kind) => storedSources(kernel, kind, device) !== undefined)
    .map((kind) => `--delete-${kind}=${nameOf(kind, device)}`);
  // Reload if an interrupted removal has left the policy or zone in the running firewall.
  if (deletions.length === 0)
    return (await listRules(kernel))?.includes(`_${device}`) ? [reload] : [];
  if ((await runningFirewalld(kernel)) === undefined)
    return deletions.map((deletion) => command('firewall-offline-cmd', deletion));
  return [...deletions.map((deletion) => command('firewall-cmd', '--permanent', deletion)), reload];
}

function command(program: string, ...args: readonly string[]): Step {
  const change = [program, ...args.map(shellWord)].join(' ');
  return { change, run: async (kernel) => outputOf(change, await kernel.run(program, args)) };
}
