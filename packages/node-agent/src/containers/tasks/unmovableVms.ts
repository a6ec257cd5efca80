/**
 * Finds a VM that runs on another node with an address that cannot follow it. After a live migration its guest would
 * keep that address, which the end of its first pod releases. The reducer's lookup covers the addresses that can move.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { prefixOf } from '@hedgerow/core/address';
import { primaryInterface, type VmQuestion, type VmReport } from '@hedgerow/core/internal/claims';
import { isClusterSticky, seemsAlive, vmReportsOf } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { AddressReport } from '../../contract/addresses.ts';
import { maxPages, queryMember } from '../../member/addresses/addressQueries.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import { namedMember } from '../../member/status/peers.ts';
import { detach } from '../../support/bugs.ts';
import { nameOrId } from '../../support/text.ts';
import { vmMigrationWarning } from '../status/vmWarnings.ts';

/** What the other nodes know against a new pod of a VM. It is empty if the pod may start. */
type VmObjection = Pick<VmReport, 'doubt' | 'refusal'>;

/** An address that a pod of the VM has on another host. */
interface RunningAddress {
  readonly address: string;
  readonly host: string;
}

/** The result of a search. */
type VmSearch = VmObjection & { readonly running?: readonly RunningAddress[] };

/** For this long after its start, an agent waits for members that are not connected yet. */
const startupGraceMs = 10_000;
/** How long a search waits for a member that seems alive. The plugin waits 15 s for the result. */
const answerTimeoutMs = 8_000;
const retryPauseMs = 250;

/** Runs one search for each open question of a plugin. */
export class UnmovableVmSearches {
  readonly #parts: Parts;
  readonly #onResult: () => void;
  /** By the id of the question. The value is undefined while its search runs. */
  readonly #results = new Map<string, VmSearch | undefined>();

  constructor(parts: Parts, onResult: () => void) {
    this.#parts = parts;
    this.#onResult = onResult;
  }

  /** Starts the searches for new questions, and forgets the questions that are gone. */
  update(questions: readonly VmQuestion[]): void {
    for (const id of this.#results.keys())
      if (!questions.some((each) => each.id === id)) this.#results.delete(id);
    for (const question of questions)
      if (!this.#results.has(question.id)) detach(this.#search(question));
  }

  /** Adds the finished searches to the reducer's reports. A node without a table of sticky names has none of those. */
  reports(): readonly (readonly [string, VmReport])[] {
    const { state } = this.#parts.shell;
    const movable = new Map(vmReportsOf(state));
    return [...this.#results].flatMap(([id, search]) => {
      const report = state.names === undefined ? { addresses: [] } : movable.get(id);
      if (report === undefined || search === undefined) return [];
      const { running = [], ...objection } = search;
      return [[id, { ...report, ...objectToUnlisted(report, running), ...objection }] as const];
    });
  }

  async #search({ id, vm }: VmQuestion): Promise<void> {
    this.#results.set(id, undefined);
    const objection = await searchUnmovableVm(this.#parts, vm);
    if (this.#results.has(id)) this.#results.set(id, objection);
    this.#onResult();
  }
}

/**
 * Asks the other members for the pods of a VM. As in the reducer's lookup, an unreachable minority blocks no VM, and
 * neither does one node of two.
 */
async function searchUnmovableVm(parts: Parts, vm: string): Promise<VmSearch> {
  const { env, shell } = parts;
  // A joining node does not know the other members yet.
  while (!shell.state.booted && isStarting(parts)) await pause(retryPauseMs);
  const others = [...env.replica.present.keys()].filter(
    (member) => member !== shell.state.member && env.replica.admissions.isAdmitted(member),
  );
  const answers = await Promise.all(others.map((member) => awaitAnswer(parts, member, vm)));
  const [refusal] = others.flatMap((member, at) =>
    (answers[at] ?? []).flatMap(
      (row) => refusalFor(row, nameOrId(namedMember(env, member)), parts.blocks.pools()) ?? [],
    ),
  );
  if (refusal !== undefined) return { refusal };
  const silent = answers.filter((answer) => answer === undefined).length;
  if (others.length > 1 && 2 * silent > others.length) return { doubt: 'no-majority' };
  const running = others.flatMap((member, at) => {
    const host = nameOrId(namedMember(env, member));
    return (answers[at] ?? []).map(({ address }) => ({ address, host }));
  });
  return { running };
}

/**
 * Refuses the pod while the reducer's lookup lacks an address that the VM has. A pool that has only just become sticky
 * has no names yet, and the pod would get another address.
 * @internal
 */
export function objectToUnlisted(
  { addresses }: VmReport,
  running: readonly RunningAddress[],
): VmObjection {
  const unlisted = running.find(
    ({ address }) => !addresses.some(({ prefix }) => prefix.startsWith(`${address}/`)),
  );
  if (unlisted === undefined) return {};
  const message = `this VM runs on host ${unlisted.host}, which cannot hand over its address ${unlisted.address} yet`;
  return { refusal: { message, advice: 'Start the migration again in a few seconds' } };
}

function isStarting({ env, shell }: Parts): boolean {
  return env.nowMs - shell.state.startedAtMs < startupGraceMs;
}

function pause(ms: number): Promise<undefined> {
  return sleep(ms, undefined, { ref: false });
}

/** Asks a member until it answers, for as long as it may be alive. */
async function awaitAnswer(
  parts: Parts,
  member: MemberId,
  vm: string,
): Promise<readonly AddressReport[] | undefined> {
  const { env, shell } = parts;
  const deadlineMs = env.nowMs + answerTimeoutMs;
  const mayAnswer = (): boolean =>
    isStarting(parts) ||
    (env.nowMs < deadlineMs && seemsAlive({ state: shell.state, env }, member));
  while (mayAnswer()) {
    const timeout = pause(Math.max(retryPauseMs, deadlineMs - env.nowMs));
    const rows = await Promise.race([secondaryAddressesOn(parts, member, vm), timeout]);
    if (rows !== undefined) return rows;
    await pause(retryPauseMs);
  }
  return undefined;
}

/** Lists the addresses of the VM's pods on a member's secondary networks. Undefined if the member does not answer. */
async function secondaryAddressesOn(
  parts: Parts,
  member: MemberId,
  vm: string,
): Promise<readonly AddressReport[] | undefined> {
  const rows: AddressReport[] = [];
  let after: string | undefined;
  for (let page = 0; page < maxPages; page++) {
    const reply = await queryMember(parts, member, { type: 'list', name: vm, after });
    if (typeof reply === 'string') return undefined;
    rows.push(...reply.rows);
    after = reply.next;
    if (after === undefined) break;
  }
  return rows.filter((row) => row.pod?.slice(0, -5) === vm && row.interface !== primaryInterface);
}

function refusalFor(
  { address, pool: name, pod = '' }: AddressReport,
  host: string,
  pools: readonly Pool[],
): VmObjection['refusal'] {
  const pool = pools.find((each) => each.name === name);
  const obstacle = pool && vmMigrationWarning(pool, pod);
  if (pool === undefined || obstacle === undefined) return undefined;
  const { family } = prefixOf(pool.prefix);
  const suitable = pools.find(
    (each) => isClusterSticky(each) && prefixOf(each.prefix).family === family,
  );
  return {
    message: `this VM runs on host ${host} as ${pod}, and its address ${address} of pool ${name} cannot follow a live migration`,
    advice:
      obstacle.cause === 'large-blocks' && suitable !== undefined
        ? `Name pool ${suitable.name} in the network, and restart the VM`
        : (obstacle.remedy ?? ''),
  };
}
