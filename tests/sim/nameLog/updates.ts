// Callers that store values, rename, move and release a few names, each with an address in two pools. Renames tie the names together, so the
// checker of tests/replicas judges their history as a whole.
import { isDeepStrictEqual } from 'node:util';
import type {
  NameBinding,
  NameCommand,
  NameLog,
  NameLogOutput,
} from '@hedgerow/core/internal/nameLog';
import { drawChange } from '../../replicas/changes.ts';
import { findViolation } from '../../replicas/checker.ts';
import type { Binding, Change, CompletedCall, UnconfirmedChange } from '../../replicas/history.ts';
import { Violation } from './checker.ts';
import type { FaultContext } from './faults.ts';
import type { Machine } from './machine.ts';

/** The pools of these callers. They request addresses only in the first. */
export const updatedPools = [
  { name: 'peers', prefix: '10.8.0.0/28' },
  { name: 'twins', prefix: '10.9.0.0/28' },
] as const;

const pools = updatedPools.map(({ name }) => name);
const names = ['peer1', 'peer2', 'peer3'];
const callers = 3;

export class Updates {
  readonly completed: CompletedCall[] = [];
  readonly #stage: FaultContext;
  readonly #untilMs: number;
  /** The changes without an answer, by their start. */
  readonly #open = new Map<number, UnconfirmedChange>();
  /** What a program that follows each replica's change events believes, by address. */
  readonly #mirrors = new WeakMap<NameLog, Map<string, string>>();
  readonly #renameIds = new Map<string, string>();
  #clock = 0;

  /** Starts the callers. They stop at `untilMs`, and their history ends early if a majority of the voters may be lost. */
  constructor(context: FaultContext, untilMs: number) {
    this.#stage = context;
    this.#untilMs = untilMs;
    for (let caller = 0; caller < callers; caller++) this.#list();
  }

  /** Checks a replica after each of its steps. */
  observe({ log, member }: Machine, { changes }: NameLogOutput): void {
    if (log === undefined) return;
    const mirror = this.#mirrors.get(log);
    if (mirror && changes.length === 0) return;
    const [peers, twins] = pools.map((pool) => log.table.list(pool).map(contentOf).sort().join());
    if (peers !== twins)
      throw new Violation(`${member} has [${peers}] in one pool, and [${twins}] in the other`);
    const table = new Map(log.table.list('peers').map((each) => [each.address, contentOf(each)]));
    for (const change of changes.filter(({ pool }) => pool === 'peers')) {
      if (change.type === 'released') mirror?.delete(change.address);
      else mirror?.set(change.address, contentOf(change));
    }
    if (mirror && !isDeepStrictEqual(mirror, table))
      throw new Violation(`the change events of ${member} do not lead to its values`);
    this.#mirrors.set(log, table);
  }

  checkHistory(): void {
    const found = findViolation({
      completed: this.completed,
      unconfirmed: [...this.#open.values()],
    });
    if (found)
      throw new Violation(`no order of the updates explains ${JSON.stringify(found.call)}`);
  }

  /** Lists the names until that succeeds, and then makes the given change or a new one. */
  #list(repeated?: Change): void {
    const { world, checker } = this.#stage;
    world.after(world.random.wait(200), () => {
      if (world.nowMs > this.#untilMs) return;
      const [machine, start] = [world.pick(world.machines), ++this.#clock];
      machine.call({ type: 'read' }, 500, (result) => {
        if (checker.isLossPossible) return;
        if (typeof result === 'string') return this.#list(repeated);
        const all = machine.log?.table.list('peers') ?? [];
        const bindings = Object.fromEntries(all.map((each) => [each.name, toHeldAddress(each)]));
        this.completed.push({ method: 'list', bindings, start, end: ++this.#clock });
        const method = world.pick([
          'allocate',
          'allocate',
          'update',
          'update',
          'update',
          'release',
        ] as const);
        this.#change(repeated ?? drawChange(method, names, this.completed, world.random));
      });
    });
  }

  #change(change: Change): void {
    const { world, checker } = this.#stage;
    const call = { ...change, start: ++this.#clock };
    this.#open.set(call.start, { ...call, abandoned: Infinity });
    world
      .pick(world.machines)
      .call(this.#commandOf(change), world.random.scaled(5, 3000), (result) => {
        if (checker.isLossPossible) return;
        const end = ++this.#clock;
        if (result === 'unconfirmed') this.#open.set(call.start, { ...call, abandoned: end });
        else this.#open.delete(call.start);
        if (typeof result === 'string') return this.#list(change);
        const binding = result.ok ? result.value.find(({ pool }) => pool === 'peers') : undefined;
        const refusal = result.ok ? undefined : result.error.code;
        this.completed.push({ ...call, end, held: binding && toHeldAddress(binding), refusal });
        this.#list();
      });
  }

  #commandOf(change: Change): NameCommand {
    const { method: type, name, requested: address, newName, ifRevision } = change;
    const value = JSON.stringify(change.value);
    if (type === 'release' && ifRevision !== undefined)
      return { type, pools, conditional: { name, ifRevision } };
    if (type === 'release') return { type, name, pools };
    if (type === 'allocate')
      return {
        type,
        requests: [
          { name, pools: ['twins'], value },
          { name, pools: ['peers'], value, address },
        ],
      };
    const moves = address ? [{ pool: 'peers', address }] : [];
    const renameId = change.renameId && this.#shorten(change.renameId);
    return { type, name, poolCount: pools.length, newName, renameId, value, moves, ifRevision };
  }

  #shorten(renameId: string): string {
    const short = this.#renameIds.get(renameId) ?? String(this.#renameIds.size);
    this.#renameIds.set(renameId, short);
    return short;
  }
}

function contentOf({ name, value, revision }: NameBinding): string {
  return `${name}=${value}@${revision}`;
}

function toHeldAddress({ address, value, revision = 0 }: NameBinding): Binding {
  return { address, value: value && JSON.parse(value), revision };
}
