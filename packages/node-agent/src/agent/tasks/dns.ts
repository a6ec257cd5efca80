/** Keeps the hosts files equal to the names of the cluster's containers. With names off, it starts no timer and asks no member. */
import { formatAddress } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import { seemsAlive } from '@hedgerow/core/internal/recovery';
import { dockerNamesPath } from '../../host/dns/dockerFile.ts';
import { clearHosts, readHosts, writeHosts } from '../../host/dns/hostsFiles.ts';
import { dnsLimits } from '../../host/dns/names.ts';
import { claimsStamp, nodeFiles } from '../../rundir/index.ts';
import { textOrEmpty } from '../../support/files.ts';
import { inTurns } from '../../support/turns.ts';
import { locate, ownerIn } from '../operations/addressViews.ts';
import { placeOf } from '../runtime/assemble.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Tasks } from '../runtime/tasks.ts';
import { NameExchange } from './dnsExchange.ts';
import { localNames } from './dnsLocal.ts';
import { every, unlessRunning } from './schedule.ts';

const tickMs = 350;
const writePauseMs = 1000;
const askEveryMs = 5000;
/** An ADD stores its names after it has claimed an address, so the claims are read for this long after a change. */
const settleMs = 1500;
/** The claims are read, and the files are compared, this often even if nothing seems to have changed. */
const refreshMs = 10_000;
/** After a start, all members count as reachable for this long, so that a shared name keeps its addresses. */
const connectMs = 5000;

/** Creates the task of the option `dns`. With names off, it answers other members with an empty list. */
export function serveNames(parts: Parts): Tasks['dns'] {
  return new NameService(parts);
}

class NameService {
  readonly #parts: Parts;
  readonly #exchange: NameExchange;
  readonly #run = unlessRunning(() => this.#tick().catch((error: Error) => this.#fail(error)));
  readonly #timers = [every(tickMs, this.#run), every(askEveryMs, () => this.#exchange.askNext())];
  #claims = { stamp: '', atMs: -Infinity };
  #written = { stamp: '', atMs: -Infinity };
  #readMs = -Infinity;
  #localWarnings: readonly Condition[] = [];
  #isStopped = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#exchange = new NameExchange({
      self: parts.state.key.member,
      query: (member, question) => parts.transport.query(member, question),
      ownerOf: (address) => ownerOf(parts, address),
    });
  }

  start(): void {
    if (this.#parts.options.dns !== 'on') {
      this.#clear();
      return;
    }
    for (const event of ['ownership', 'pools'] as const)
      this.#parts.events.on(event, () => this.#exchange.ownershipChanged());
    for (const timer of this.#timers) timer.start();
    void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
    for (const timer of this.#timers) timer.stop();
    // `leave` removes the rules that keep other machines from querying dnsmasq, so no name may remain.
    const { env, state } = this.#parts;
    if (env.replica.registers.isGone(state.key.member)) this.#clear();
  }

  connected(member: MemberId): void {
    void this.#exchange.ask(member);
  }

  answer(question: Uint8Array, from: MemberId): Uint8Array | undefined {
    return this.#exchange.answer(question, from);
  }

  async #tick(): Promise<void> {
    const { root } = placeOf(this.#parts);
    const all = currentMembers(this.#parts);
    const members = all.slice(0, dnsLimits.members);
    this.#exchange.setMembers(members, (member) => readHosts(root, member));
    await this.#readClaims();
    if (this.#isStopped) return;
    this.#write(members);
    const sizes = { count: all.length, limit: dnsLimits.members };
    const tooMany = sizes.count > sizes.limit ? [warning('dns-incomplete', 'members', sizes)] : [];
    this.#parts.reports.dnsWarnings = [...tooMany, ...this.#localWarnings];
  }

  async #readClaims(): Promise<void> {
    const place = placeOf(this.#parts);
    const stamp =
      (await inTurns(claimsStamp(nodeFiles, place))) + textOrEmpty(dockerNamesPath(place.root));
    const atMs = performance.now();
    if (stamp !== this.#claims.stamp) this.#claims = { stamp, atMs };
    if (this.#readMs > this.#claims.atMs + settleMs && atMs < this.#readMs + refreshMs) return;
    const { list, warnings } = localNames(place, await this.#parts.runDirectory.listAddresses());
    this.#readMs = atMs;
    this.#localWarnings = warnings;
    if (!this.#isStopped) this.#exchange.publish(list);
  }

  #write(members: readonly MemberId[]): void {
    const {
      shell: { state },
      env,
      startedMs,
    } = this.#parts;
    const atMs = performance.now();
    const isReachable = (member: MemberId): boolean =>
      member === state.member || atMs < startedMs + connectMs || seemsAlive({ state, env }, member);
    const stamp = `${this.#exchange.revision} ${members.map(isReachable)}`;
    if (atMs < this.#written.atMs + (stamp === this.#written.stamp ? refreshMs : writePauseMs))
      return;
    writeHosts(placeOf(this.#parts).root, this.#exchange.served(isReachable));
    this.#written = { stamp, atMs };
  }

  #clear(): void {
    try {
      clearHosts(placeOf(this.#parts).root);
    } catch (error) {
      this.#fail(error as Error);
    }
  }

  #fail({ message }: Error): void {
    this.#parts.reports.dnsWarnings = [warning('dns-incomplete', 'files', { detail: message })];
  }
}

/** Lists this node, and then the other members that have neither ended nor been revoked, by id. */
function currentMembers({ env, state }: Parts): readonly MemberId[] {
  const { members, admissions, registers } = env.replica;
  const self = state.key.member;
  const others = [...members.keys()].filter(
    (member) => member !== self && admissions.isAdmitted(member) && !registers.isGone(member),
  );
  return [self, ...others.sort()];
}

function ownerOf(parts: Parts, text: string): MemberId | undefined {
  const located = locate(parts, text);
  if (!located.ok) return undefined;
  const { pool, address } = located.value;
  return pool && formatAddress(address) === text
    ? ownerIn(parts, pool, address)?.member
    : undefined;
}
