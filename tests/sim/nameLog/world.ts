// Replicas of the name log in virtual time, with a network and a membership list that each node learns late.
import { type BookPool, bookPool } from '@hedgerow/core/internal/book';
import type { NameCommand, NameLogOutput, NameOutcome } from '@hedgerow/core/internal/nameLog';
import { defaultSizeLimits, type SizeLimits } from '../../../packages/core/src/nameLog/limits.ts';
import type { Pool } from '../../../packages/core/src/pool/types.ts';
import { Random } from '../../../packages/core/src/testing/chance/random.ts';
import { Machine, type MemberStatus } from './machine.ts';

/** The settings of pools by name. Each defaults to the pool `vpn`, 10.0.0.0/28. */
export function poolsOf(...pools: readonly Partial<Pool>[]): ReadonlyMap<string, BookPool> {
  const base = { name: 'vpn', prefix: '10.0.0.0/28', blockLength: 28, subnet: 'pool' } as const;
  return new Map(pools.map((pool) => [pool.name ?? base.name, bookPool({ ...base, ...pool })]));
}

export class World {
  readonly random: Random;
  readonly sizes: SizeLimits;
  readonly pools: ReadonlyMap<string, BookPool>;
  /** The machines that exist, including those that have crashed. */
  machines: Machine[] = [];
  /** Each machine knows a prefix of this list. */
  readonly membership: [member: string, standing: MemberStatus][] = [];
  /** The ephemeral members, once enough others exist. A machine reads it when it learns of a member. */
  readonly nonVoters = new Set<string>();
  /** The directed links that drop everything, as `FROM TO`. */
  readonly cuts = new Set<string>();
  /** The shares of messages that are lost, repeated and late, and of writes that are slow. */
  rates = { lose: 0, duplicate: 0, delay: 0, slowDisk: 0 };
  nowMs = 0;
  /** The number of messages so far. */
  sent = 0;
  observe: (machine: Machine, output: NameLogOutput) => void = () => {};
  readonly #agenda = new Map<number, (() => void)[]>();
  #serial = 0;

  constructor(
    seed: number,
    founders: number,
    pools = poolsOf({}),
    sizes: Partial<SizeLimits> = {},
  ) {
    this.random = new Random(seed);
    this.pools = pools;
    this.sizes = { ...defaultSizeLimits, ...sizes };
    const members = Array.from({ length: founders }, () => this.#newMember());
    for (const member of members) this.membership.push([member, 'member']);
    for (const member of members) this.machines.push(new Machine(this, member));
  }

  newId(): string {
    return String(++this.#serial);
  }

  after(delayMs: number, action: () => void): void {
    const atMs = this.nowMs + Math.max(1, Math.round(delayMs));
    this.#agenda.set(atMs, [...(this.#agenda.get(atMs) ?? []), action]);
  }

  /** Runs for this long, or until the condition holds, and returns whether it does. */
  run(forMs: number, isDone: () => boolean = () => false): boolean {
    for (const endMs = this.nowMs + forMs; this.nowMs < endMs;) {
      const actions = this.#agenda.get(++this.nowMs);
      if (actions === undefined) continue;
      this.#agenda.delete(this.nowMs);
      for (const action of actions) action();
      if (isDone()) return true;
    }
    return false;
  }

  /** Runs until a call is answered. Returns undefined if that takes more than 10 s. */
  ask(machine: Machine, command: NameCommand): NameOutcome | undefined {
    let answer: NameOutcome | undefined;
    machine.call(command, 10_000, (result) => {
      if (typeof result !== 'string') answer = result;
    });
    this.run(10_000, () => answer !== undefined);
    return answer;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.random.below(items.length)] as T;
  }

  leader(): Machine | undefined {
    return this.machines.find((machine) => machine.status()?.leader === machine.member);
  }

  join(): Machine {
    const member = this.#newMember();
    this.announce(member, 'member');
    const machine = new Machine(this, member);
    this.machines.push(machine);
    return machine;
  }

  /** Changes the membership. The other machines learn of it within 2 s. */
  announce(member: string, status: MemberStatus): void {
    const length = this.membership.push([member, status]);
    for (const machine of this.machines)
      this.after(this.random.scaled(1, 2000), () => machine.learn(length));
  }

  destroy(machine: Machine): void {
    machine.crash();
    this.machines = this.machines.filter((each) => each !== machine);
  }

  /** Cuts these machines off from all others. */
  isolate(...side: readonly Machine[]): void {
    for (const { member } of side)
      for (const other of this.machines.filter((each) => !side.includes(each)))
        this.cuts.add(`${member} ${other.member}`).add(`${other.member} ${member}`);
  }

  transmit(from: Machine, to: string, bytes: Uint8Array): void {
    const { random, rates } = this;
    this.sent++;
    if (this.cuts.has(`${from.member} ${to}`) || random.chance(rates.lose)) return;
    const { store } = from;
    const target = this.machines.find(({ member }) => member === to);
    for (let copies = random.chance(rates.duplicate) ? 2 : 1; copies > 0; copies--) {
      const delayMs = random.scaled(1, random.chance(rates.delay) ? 8000 : 10);
      this.after(delayMs, () => target?.receive(from, store, bytes));
    }
  }

  /** Member ids have no digit 0. */
  #newMember(): string {
    return `n${this.newId().replaceAll('0', 'o')}`;
  }
}
