/**
 * The callers of the name log. As the library's guide advises, a device repeats an unanswered call on any node until it
 * is confirmed. Each device therefore knows its address exactly, and can check every answer.
 */
import type { NameCommand } from '@hedgerow/core/internal/nameLog';
import type { Random } from '@hedgerow/core/testing';
import { deviceNames, devicePool } from './pool.ts';
import type { NameReplica } from './replica.ts';
import type { NameSafety } from './safety.ts';

const verbs = ['allocate', 'allocate', 'release', 'read'] as const;
type Verb = (typeof verbs)[number];

/** The refusals that confirm that a name has no address. */
const noAddress: ReadonlySet<string> = new Set(['full', 'unverified']);

interface Device {
  readonly name: string;
  /** The address that the device uses. It stops doing so before it calls `release`. */
  address?: string | undefined;
  /** The call that the device repeats until it is confirmed. */
  verb?: Verb | undefined;
  /** The replica whose answer the device waits for. */
  awaitedReplica?: NameReplica | undefined;
}

/** All devices of one run. */
export class Devices {
  /** The virtual time of the latest confirmed call, in milliseconds. */
  confirmedMs: number = Number.NEGATIVE_INFINITY;
  readonly #devices: readonly Device[] = deviceNames.map((name) => ({ name }));
  readonly #safety: NameSafety;
  readonly #random: Random;

  constructor(safety: NameSafety, random: Random) {
    this.#safety = safety;
    this.#random = random;
  }

  /** Lets a random device call this replica, unless it still waits for an answer. */
  call(replica: NameReplica): void {
    const random = this.#random;
    const device = this.#devices[random.below(this.#devices.length)] as Device;
    if (device.awaitedReplica?.isRunning) return;
    const verb = device.verb ?? (verbs[random.below(verbs.length)] as Verb);
    const { names, node } = replica;
    device.verb = verb;
    device.awaitedReplica = replica;
    if (verb === 'release') device.address = undefined;
    node.cluster.say(() => `${device.name} calls ${verb} on ${node.name}`);
    const timeout = { waitMs: random.scaled(200, 9_000) };
    replica.run(() =>
      names.submit(commandOf(verb, device), timeout, (outcome) => {
        device.awaitedReplica = undefined;
        if (!outcome.ok && !noAddress.has(outcome.error.code)) return;
        const allocated = outcome.ok && verb === 'allocate' ? outcome.value[0] : undefined;
        const binding =
          verb === 'read' ? names.table.byName(devicePool.name, device.name) : allocated;
        this.#confirm(replica, device, binding?.address);
      }),
    );
  }

  #confirm(replica: NameReplica, device: Device, address: string | undefined): void {
    const { name, cluster } = replica.node;
    const answer = `${name} confirms that ${device.name} has ${address ?? 'no address'}`;
    const isNew = device.verb === 'allocate' && device.address === undefined;
    const rival =
      address && this.#devices.find((each) => each !== device && each.address === address);
    cluster.say(() => answer);
    this.#safety.observe(replica);
    if (rival) this.#safety.contradicted(`${answer}, which ${rival.name} uses`);
    if (!isNew && address !== device.address)
      this.#safety.contradicted(`${answer}, but it has ${device.address ?? 'none'}`);
    device.address = address;
    device.verb = undefined;
    this.confirmedMs = cluster.nowMs;
  }
}

function commandOf(type: Verb, { name }: Device): NameCommand {
  const request = { name, pools: [devicePool.name] };
  if (type === 'allocate') return { type, requests: [request] };
  return type === 'release' ? { type, ...request } : { type };
}
