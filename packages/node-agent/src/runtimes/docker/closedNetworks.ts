/**
 * Finds the driver's networks with `--internal` or `enable_icc=false`, for the agent's firewall rules. Docker tells an
 * IPAM driver neither option, so the driver reads them from Docker's API. Such a network is open to the pools until the
 * agent has written those rules, so the driver starts no container on it before that.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { agentSocketPath } from '@hedgerow/core/internal/claims';
import type { Log } from '../../contract/log.ts';
import {
  type BridgeRestriction,
  readBridgeRestrictions,
  readEnforcedRestrictions,
  writeBridgeRestrictions,
} from '../../network/firewall/closedBridges.ts';
import { isSocketListening } from '../../support/sockets.ts';
import { driverSubnets, getFromEngine, type Network } from './engine.ts';

interface Options {
  readonly runDir: string;
  readonly stateDir: string;
  readonly engine: string;
  readonly log: Pick<Log, 'warn'>;
}

/** How often, and how many times, the driver looks for a network that Docker is creating. */
const pollIntervalMs = 100;
const maxPolls = 100;
/** How many times the driver looks for the rules of a running agent. */
const maxRulePolls = 200;

/** Keeps the agent's list of closed networks current. No method rejects. */
export class RestrictedNetworkWatcher {
  readonly #options: Options;
  readonly #signal: AbortSignal;
  #lastUpdate: Promise<unknown> = Promise.resolve();
  #restrictions: readonly BridgeRestriction[];
  /** The subnets of the networks that Docker is creating. */
  readonly #awaited = new Set<string>();

  constructor(options: Options, signal: AbortSignal) {
    this.#options = options;
    this.#signal = signal;
    this.#restrictions = readBridgeRestrictions(options.stateDir);
  }

  /** Updates the list as soon as Docker has created a network with this subnet. */
  async awaitNetwork(subnet: string): Promise<void> {
    this.#awaited.add(subnet);
    for (let step = 0; step < maxPolls; step++) {
      await sleep(pollIntervalMs, undefined, { ref: false });
      const networks = await this.refresh();
      if (networks === undefined || networks.flatMap(driverSubnets).includes(subnet)) break;
    }
    this.#awaited.delete(subnet);
  }

  /** Resolves to true if a network with this subnet should be closed, but is open. It waits for an agent that runs. */
  async isWronglyOpen(subnet: string): Promise<boolean> {
    const { runDir } = this.#options;
    if (readEnforcedRestrictions(runDir) === undefined) return false;
    if (this.#awaited.has(subnet)) await this.refresh();
    for (let step = 0; this.#lacksRules(subnet); step++) {
      if (step === maxRulePolls || !(await isSocketListening(agentSocketPath(runDir)))) return true;
      await sleep(pollIntervalMs);
    }
    return false;
  }

  #lacksRules(subnet: string): boolean {
    const wanted = this.#restrictions.filter((each) => each.subnet === subnet);
    const enforced = readEnforcedRestrictions(this.#options.runDir) ?? wanted;
    return wanted.some((each) => !enforced.some((other) => isDeepStrictEqual(each, other)));
  }

  /** Updates the list, and resolves to Docker's networks if it answers. Calls take turns, so that the newest answer wins. */
  refresh(): Promise<readonly Network[] | undefined> {
    const next = this.#lastUpdate.then(() => this.#update());
    this.#lastUpdate = next;
    return next;
  }

  async #update(): Promise<readonly Network[] | undefined> {
    const { stateDir, engine, log } = this.#options;
    const networks = await getFromEngine(engine, '/networks', this.#signal).catch(() => undefined);
    if (!Array.isArray(networks)) return undefined;
    this.#restrictions = networks.flatMap(restrictionsOf);
    try {
      writeBridgeRestrictions(stateDir, this.#restrictions);
      return networks;
    } catch (error) {
      log.warn(
        { error: (error as Error).message },
        `cannot write to ${stateDir}, so no container starts on new Docker networks with --internal or enable_icc=false`,
      );
      return undefined;
    }
  }
}

function restrictionsOf(network: Network): readonly BridgeRestriction[] {
  const { Id, Driver, Internal, Options } = network;
  if (Driver !== 'bridge') return [];
  const option = (name: string): string => Options?.[`com.docker.network.bridge.${name}`] ?? '';
  const device = option('name') || `br-${Id.slice(0, 12)}`;
  const restrictions: BridgeRestriction['restriction'][] = [];
  if (Internal) restrictions.push('internal');
  // Docker accepts each of Go's spellings of false.
  if (/^(0|f|false)$/i.test(option('enable_icc'))) restrictions.push('no-icc');
  return driverSubnets(network).flatMap((subnet) =>
    restrictions.map((restriction) => ({ device, subnet, restriction })),
  );
}
