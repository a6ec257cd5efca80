/**
 * A few real nodes that guard each other's registers, for unit tests. Messages arrive at once and in order, unless a
 * node is down. Time jumps from one requested tick to the next.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { Effect, Input, Tuning } from '../contract/index.ts';
import { announcements, founder } from './testEntries.ts';
import { TestNode } from './testNode.ts';
import { describeEffects } from './testTexts.ts';

/** If one input causes more messages than this, the nodes are taken to be in an endless exchange. */
const maxMessages = 10_000;

/** A small cluster in one process. */
export class TestCluster {
  readonly clock: { nowMs: number } = { nowMs: 1_000 };
  readonly #nodes = new Map<MemberId, TestNode>();
  readonly #down = new Set<MemberId>();
  readonly #tuning: Partial<Tuning>;

  /** Starts the members, the founder first, with knowledge of each other. Then lets the given time pass. */
  constructor(members: readonly MemberId[], tuning: Partial<Tuning> = {}, warmUpMs = 60_000) {
    this.#tuning = tuning;
    for (const member of members) this.join(member);
    this.advance(warmUpMs);
  }

  /** Adds a member that the others did not know. */
  join(member: MemberId): TestNode {
    const { clock } = this;
    const node = new TestNode({ member, tuning: this.#tuning, clock });
    node.random = createRandom(this.#nodes.size);
    this.#nodes.set(member, node);
    node.start();
    for (const [other] of this.#nodes) if (other !== member) this.#connect(member, other);
    const [{ body }] = announcements(member) as [ReturnType<typeof announcements>[number]];
    this.apply(member, { type: 'announce', body });
    return node;
  }

  node(member: MemberId): TestNode {
    const node = this.#nodes.get(member);
    if (node === undefined) throw new Error(`${member} is no member here`);
    return node;
  }

  /** Gives a node an input, and delivers messages until none are left. Returns that node's effects as strings. */
  apply(member: MemberId, input: Input): readonly string[] {
    const effectTexts: string[] = [];
    const inputs = [{ to: member, input }];
    let count = 0;
    for (let next = inputs.shift(); next !== undefined; next = inputs.shift()) {
      if (++count > maxMessages)
        throw new Error(`no end of messages: ${effectTexts.slice(-5).join()}`);
      if (this.#down.has(next.to)) continue;
      const { to } = next;
      const effects = this.node(to).applyRaw(next.input);
      if (to === member) effectTexts.push(...describeEffects(effects));
      inputs.push(...effects.flatMap((effect) => this.#deliveries(to, effect)));
    }
    return effectTexts;
  }

  /** Disconnects and pauses these members until `up` is called for them. */
  down(...members: readonly MemberId[]): void {
    for (const member of members) {
      this.#down.add(member);
      for (const other of this.#runningMembers())
        this.apply(other, { type: 'disconnected', peer: member });
    }
  }

  /** Restarts a member that is `down`, delivers all resulting messages, and returns the member's effects. */
  restart(member: MemberId): readonly string[] {
    const start = this.node(member).startInput();
    this.#down.delete(member);
    const effectTexts = [...this.apply(member, start)];
    for (const other of this.#runningMembers()) {
      if (other === member) continue;
      effectTexts.push(...this.apply(member, { type: 'connected', peer: other }));
      this.apply(other, { type: 'connected', peer: member });
    }
    return effectTexts;
  }

  /** Resumes a paused member. The others reconnect to it, beginning with `first`. */
  up(member: MemberId, first: MemberId = member): void {
    this.#down.delete(member);
    for (const other of new Set([first, ...this.#runningMembers()])) {
      if (other !== member) this.#connect(other, member);
    }
  }

  /** Advances the time on all running nodes, and returns the effects of `member`. */
  advance(ms: number, member: MemberId = founder): readonly string[] {
    const endMs = this.clock.nowMs + ms;
    const effectTexts: string[] = [];
    for (;;) {
      const nextMember = this.#runningMembers().toSorted(
        (a, b) => this.node(a).wakeAtMs - this.node(b).wakeAtMs,
      )[0];
      const atMs = nextMember === undefined ? endMs : this.node(nextMember).wakeAtMs;
      if (nextMember === undefined || atMs >= endMs) break;
      this.clock.nowMs = Math.max(this.clock.nowMs, atMs);
      const tickEffects = this.apply(nextMember, { type: 'tick' });
      if (nextMember === member) effectTexts.push(...tickEffects);
    }
    this.clock.nowMs = endMs;
    return effectTexts;
  }

  #runningMembers(): readonly MemberId[] {
    return [...this.#nodes.keys()].filter((member) => !this.#down.has(member));
  }

  #connect(one: MemberId, other: MemberId): void {
    if (this.#down.has(one) || this.#down.has(other)) return;
    this.apply(one, { type: 'connected', peer: other });
    this.apply(other, { type: 'connected', peer: one });
  }

  #deliveries(from: MemberId, effect: Effect): readonly { to: MemberId; input: Input }[] {
    if (effect.type === 'send' && this.#nodes.has(effect.to)) {
      return [{ to: effect.to, input: { type: 'message', from, message: effect.message } }];
    }
    if (effect.type !== 'gossip') return [];
    const { update } = effect;
    return this.#runningMembers().flatMap((to) =>
      to === from ? [] : [{ to, input: { type: 'gossip', from, update } as const }],
    );
  }
}

/** Returns a source of evenly spread numbers, in a different order for each node. */
function createRandom(index: number): () => number {
  let last = index / 7;
  return () => {
    last = (last + 0.618034) % 1;
    return last;
  };
}
