/**
 * The callers of the name log. As the library's guide advises, a device repeats an unanswered call on any node until it
 * is confirmed. Each device therefore knows its address exactly, and can check every answer.
 */
import type { NameCommand } from '@hedgerow/core/internal/nameLog';
import type { Random } from '@hedgerow/core/testing';
import { deviceNames, devicePool } from './pool.ts';
import type { NameReplica } from './replica.ts';
import type { NameLogSafetyChecker } from './safety.ts';

const operations = ['allocate', 'allocate', 'release', 'read'] as const;
type Operation = (typeof operations)[number];

/** The refusals that confirm that a name has no address. */
const noAddressCodes: ReadonlySet<string> = new Set(['full', 'unverified']);

interface Device {
  readonly name: string;
  /** The address that the device uses. It stops doing so before it calls `release`. */
  address?: string | undefined;
  /** The call that the device repeats until it is confirmed. */
  pendingOperation?: Operation | undefined;
  /** The replica whose answer the device waits for. */
  awaitedReplica?: NameReplica | undefined;
}

/** All devices of one run. */
export class Devices {
  /** The virtual time of the latest confirmed call, in milliseconds. */
  confirmedMs: number = Number.NEGATIVE_INFINITY;
  readonly #devices: readonly Device[] = deviceNames.map((name) => ({ name }));
  readonly #safety: NameLogSafetyChecker;
  readonly #random: Random;

  constructor(safety: NameLogSafetyChecker, random: Random) {
    this.#safety = safety;
    this.#random = random;
  }

  /** Lets a random device call this replica, unless it still waits for an answer. */
  call(replica: NameReplica): void {
    const random = this.#random;
    const device = this.#devices[random.below(this.#devices.length)] as Device;
    if (device.awaitedReplica?.isRunning) return;
    const operation =
      device.pendingOperation ?? (operations[random.below(operations.length)] as Operation);
    const { names, node } = replica;
    device.pendingOperation = operation;
    device.awaitedReplica = replica;
    if (operation === 'release') device.address = undefined;
    node.cluster.say(() => `${device.name} calls ${operation} on ${node.name}`);
    const timeout = { waitMs: random.scaled(200, 9_000) };
    replica.run(() =>
      names.submit(commandOf(operation, device), timeout, (outcome) => {
        device.awaitedReplica = undefined;
        if (!outcome.ok && !noAddressCodes.has(outcome.error.code)) return;
        const allocated = outcome.ok && operation === 'allocate' ? outcome.value[0] : undefined;
        const binding =
          operation === 'read' ? names.table.byName(devicePool.name, device.name) : allocated;
        this.#confirm(replica, device, binding?.address);
      }),
    );
  }

  #confirm(replica: NameReplica, device: Device, address: string | undefined): void {
    const { name, cluster } = replica.node;
    const answer = `${name} confirms that ${device.name} has ${address ?? 'no address'}`;
    const isNew = device.pendingOperation === 'allocate' && device.address === undefined;
    const conflictingDevice =
      address && this.#devices.find((each) => each !== device && each.address === address);
    cluster.say(() => answer);
    this.#safety.observe(replica);
    if (conflictingDevice)
      this.#safety.reportContradiction(`${answer}, which ${conflictingDevice.name} uses`);
    if (!isNew && address !== device.address)
      this.#safety.reportContradiction(`${answer}, but it has ${device.address ?? 'none'}`);
    device.address = address;
    device.pendingOperation = undefined;
    this.confirmedMs = cluster.nowMs;
  }
}

function commandOf(type: Operation, { name }: Device): NameCommand {
  const request = { name, pools: [devicePool.name] };
  if (type === 'allocate') return { type, requests: [request] };
  return type === 'release' ? { type, ...request } : { type };
}
