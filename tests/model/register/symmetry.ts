// One key for all states that differ only in the names of guardians.
//
// Guardians with the same role are ordered by what can be told of them without names. Any order gives a
// sound key, because the key is the whole state under a renaming; a good order gives fewer keys.
import { canonicalize, StringInterner } from './canonical.ts';
import type { Model } from './model.ts';
import type { Moves } from './moves.ts';
import type { State } from './state.ts';

export class Symmetry {
  private readonly moves: Moves;
  private readonly classes: readonly (readonly number[])[];
  private readonly texts = new StringInterner();
  private readonly orders = new StringInterner();
  /** By kind of part, then by guardian or order, then by part. */
  private readonly looks: Memo = { k: [], l: [], p: [] };
  private readonly renamed: Memo = { k: [], l: [], p: [] };

  constructor(moves: Moves) {
    this.moves = moves;
    this.classes = symmetryClasses(moves.model, moves.names);
  }

  /** Equal for two states exactly when one is the other with guardians renamed as this found them. */
  key(state: State): string {
    const order: number[] = [];
    for (const role of this.classes) {
      if (role.length === 1) order.push(role[0] as number);
      else order.push(...this.sorted(state, role));
    }
    const { lives, saved, network, rollbacks } = this.moves.places;
    const orderId = this.orders.id(order.join(' '));
    const key: number[] = [];
    for (const acceptor of order) {
      key.push(this.rename('k', state[acceptor] as number, orderId, order));
      const old = state[saved + acceptor] as number;
      key.push(old === 0 ? -1 : this.rename('k', old - 1, orderId, order));
    }
    for (let index = lives; index < saved; index += 1) {
      key.push(this.rename('l', state[index] as number, orderId, order));
    }
    const posts = this.moves.networks
      .of(state[network] as number)
      .map((message) => this.rename('p', message, orderId, order));
    return `${[...key, ...state.slice(rollbacks)].join(' ')}:${posts.sort((a, b) => a - b).join(' ')}`;
  }

  /** Sorts the guardians of one role by their disks, and breaks ties by the remaining state. */
  private sorted(state: State, role: readonly number[]): readonly number[] {
    const fingerprints = role.map((acceptor) => {
      const old = state[this.moves.places.saved + acceptor] as number;
      const disk = this.lookOf('k', state[acceptor] as number, acceptor);
      return {
        keeper: acceptor,
        disk,
        old: old === 0 ? -1 : this.lookOf('k', old - 1, acceptor),
        all: '',
      };
    });
    for (const fingerprint of fingerprints) {
      const isTied = fingerprints.some(
        (each) =>
          each !== fingerprint && each.disk === fingerprint.disk && each.old === fingerprint.old,
      );
      if (isTied) fingerprint.all = this.look(state, fingerprint.keeper);
    }
    fingerprints.sort((a, b) => {
      if (a.disk !== b.disk) return a.disk - b.disk;
      if (a.old !== b.old) return a.old - b.old;
      if (a.all !== b.all) return a.all < b.all ? -1 : 1;
      return a.keeper - b.keeper;
    });
    return fingerprints.map(({ keeper }) => keeper);
  }

  /** What one guardian looks like to the others when its own name is `me` and all others' are the same. */
  private look(state: State, acceptor: number): string {
    const { lives, saved, network } = this.moves.places;
    const fingerprints: number[] = [];
    for (let index = lives; index < saved; index += 1) {
      fingerprints.push(this.lookOf('l', state[index] as number, acceptor));
    }
    const posts = this.moves.networks
      .of(state[network] as number)
      .map((message) => this.lookOf('p', message, acceptor));
    return [...fingerprints, -2, ...posts.sort((a, b) => a - b)].join(' ');
  }

  private lookOf(kind: Kind, id: number, acceptor: number): number {
    this.looks[kind][acceptor] ??= [];
    const memo = this.looks[kind][acceptor] as number[];
    const cached = memo[id];
    if (cached !== undefined) return cached;
    const own = this.moves.names[acceptor];
    const fingerprint = this.texts.id(this.text(kind, id, (name) => (name === own ? 'me' : 'g')));
    memo[id] = fingerprint;
    return fingerprint;
  }

  private rename(kind: Kind, id: number, orderId: number, order: readonly number[]): number {
    this.renamed[kind][orderId] ??= [];
    const memo = this.renamed[kind][orderId] as number[];
    const cached = memo[id];
    if (cached !== undefined) return cached;
    const { names } = this.moves;
    const slots = this.classes.flat();
    const map = new Map(order.map((from, index) => [names[from], names[slots[index] as number]]));
    const renamed = this.texts.id(this.text(kind, id, (name) => map.get(name) ?? name));
    memo[id] = renamed;
    return renamed;
  }

  private text(kind: Kind, id: number, rename: (name: string) => string): string {
    const { keepers, lives, posts } = this.moves;
    const part = kind === 'k' ? keepers.of(id) : kind === 'l' ? lives.of(id) : posts.of(id);
    return canonicalize(part, (text) => text.replace(/\bg\d\b/g, rename));
  }
}

/** Acceptors (k), proposers (l) and messages (p). */
type Kind = 'k' | 'l' | 'p';

type Memo = Readonly<Record<Kind, number[][]>>;

/** Guardians that are in the same sets may change places. */
function symmetryClasses(model: Model, names: readonly string[]): readonly (readonly number[])[] {
  const sets = [
    model.set,
    ...model.actors.flatMap(({ lives }) =>
      lives.flatMap((proposer) =>
        proposer.flatMap((goal) => (typeof goal === 'string' ? [] : [goal])),
      ),
    ),
  ];
  const roles = new Map<string, number[]>();
  for (const [index, name] of names.entries()) {
    const memberships = sets.map(({ members }) => members.some(({ member }) => member === name));
    const role = [...memberships, name === model.liar].map(Number).join('');
    roles.set(role, [...(roles.get(role) ?? []), index]);
  }
  return [...roles.values()];
}
