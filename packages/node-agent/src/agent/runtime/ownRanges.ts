/**
 * The ranges of an agent that `openRanges` has started: the blocks that its program may use as it likes.
 *
 * Guarantee: a range is stored only once it is pinned, and the reducer drops it only after it has left the database.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Env, Input } from '@hedgerow/core/cluster';
import { type Piece, usableChosenBlocks } from '@hedgerow/core/internal/offline';
import * as z from 'zod';
import type { Agent, AgentOptions } from '../../contract/agent.ts';
import { absentRunDirectory, type RunDirectory } from '../../rundir/index.ts';
import type { OpenedState, Store } from '../../store/index.ts';
import type { Shell } from './shell.ts';

/** The parts of the agent that ranges need. */
interface Node {
  readonly env: Env;
  readonly options: AgentOptions;
  readonly shell: Shell;
  readonly state: OpenedState;
}

/** The note that lists the ranges. It marks the state directory of a peer, and is `null` until that has its first ones. */
const rangesNoteName = 'ranges';
const rangesShape = z.array(z.object({ pool: z.string(), prefix: z.string() })).nullable();

const openRangesMarker = Symbol('opened by openRanges');

/** Marks the options of an agent that `openRanges` starts, without adding a public option. */
export function withRangesMarker(options: AgentOptions): AgentOptions {
  return Object.assign({ [openRangesMarker]: true }, options);
}

/** True for options that `withRangesMarker` has marked. */
export function isOpenedByOpenRanges(options: AgentOptions): boolean {
  return openRangesMarker in options;
}

/** Attaches the ranges to their agent, without making them public. */
export function withRanges(agent: Agent, ranges: OwnRanges | undefined): Agent {
  return ranges === undefined ? agent : Object.assign({ [openRangesMarker]: ranges }, agent);
}

/** The ranges that `withRanges` has attached. */
export function rangesOf(agent: Agent): OwnRanges {
  const ranges = (agent as { [openRangesMarker]?: OwnRanges })[openRangesMarker];
  if (ranges === undefined) throw new Error('openRanges did not start this agent');
  return ranges;
}

/**
 * Lets only `openRanges` open the state directory of a peer, and lets it open no other. Each kind of agent would treat the
 * other's addresses as unused. `hasRun` says whether any agent has started in it. Codes: `state-kind`, `storage-...`.
 */
export function checkStateKind(options: AgentOptions, store: Store, hasRun: boolean): Result<void> {
  const note = store.note(rangesNoteName);
  if (!note.ok) return note;
  const isRangesPeer = note.value !== undefined;
  if (isRangesPeer === isOpenedByOpenRanges(options)) return ok(undefined);
  if (isRangesPeer)
    return refuse(
      'state-kind',
      `${options.stateDir} belongs to a program that uses openRanges, whose ranges this agent would give away. Use another state directory.`,
    );
  if (hasRun)
    return refuse(
      'state-kind',
      `${options.stateDir} belongs to an agent or to openIpam, whose addresses may be in use. Give openRanges its own \`stateDir\`.`,
    );
  return store.putNotes({ [rangesNoteName]: 'null' });
}

/** Keeps the list of ranges in the database and in the reducer. */
export class OwnRanges {
  readonly node: Node;
  /** Each is called soon after anything that may have changed a range of any peer, and when the agent stops. */
  readonly listeners: Set<() => void> = new Set();
  #stored: readonly Piece[] | null;
  /** The blocks that wait for their pins. */
  #pending: readonly Piece[] = [];

  private constructor(node: Node, stored: readonly Piece[] | null) {
    this.node = node;
    this.#stored = stored;
  }

  /** Loads the ranges. Returns undefined for any other kind of agent. Codes: `state-damaged`, `storage-...`. */
  static open(node: Node): Result<OwnRanges | undefined> {
    const note = node.state.store.note(rangesNoteName);
    if (!note.ok) return note;
    if (note.value === undefined) return ok(undefined);
    try {
      return ok(new OwnRanges(node, rangesShape.parse(JSON.parse(note.value))));
    } catch {
      return refuse(
        'state-damaged',
        'The stored list of ranges is damaged. Stop what uses them, and remove this peer from another one.',
      );
    }
  }

  /** True until the peer has stored its first ranges. */
  get isNew(): boolean {
    return this.#stored === null;
  }

  /** The ranges in the database, oldest first. */
  get stored(): readonly Piece[] {
    return this.#stored ?? [];
  }

  /** The stored ranges, and the blocks that are about to become ranges. */
  get chosen(): readonly Piece[] {
    return [...this.stored, ...this.#pending];
  }

  /** The stored ranges that the program may use now. */
  get usable(): readonly Piece[] {
    const blocks = usableChosenBlocks(this.node.shell.state, this.node.env);
    return blocks.filter((block) => includesBlock(this.stored, block));
  }

  /** True if all these blocks are pinned, and this start has no reason to doubt them. */
  areUsable(blocks: readonly Piece[]): boolean {
    const usableBlocks = usableChosenBlocks(this.node.shell.state, this.node.env);
    return blocks.every((block) => includesBlock(usableBlocks, block));
  }

  /** Pins open blocks, and stores them as ranges if `untilUsable` succeeds. Otherwise it changes nothing. */
  async add(
    blocks: readonly Piece[],
    untilUsable: () => Promise<Result<void>>,
  ): Promise<Result<void>> {
    this.#pending = [...this.#pending, ...blocks];
    this.#notifyReducer();
    const usable = await untilUsable();
    const stored = usable.ok ? this.#store([...this.stored, ...blocks]) : usable;
    this.#pending = this.#pending.filter((block) => !includesBlock(blocks, block));
    this.#notifyReducer();
    return stored;
  }

  /** Ends these ranges. Codes: `storage-...`. */
  drop(blocks: readonly Piece[]): Result<void> {
    const stored = this.#store(this.stored.filter((block) => !includesBlock(blocks, block)));
    if (stored.ok) this.#notifyReducer();
    return stored;
  }

  /** Takes the place of the run directory. A block opens without any file, and a range always counts as in use. */
  asRunDirectory(onEvent: (event: Input) => void): RunDirectory {
    const publish: RunDirectory['publish'] = (block) => onEvent({ ...block, type: 'published' });
    const notify = (): void => {
      for (const listener of this.listeners) listener();
    };
    return {
      ...absentRunDirectory(() => [], onEvent),
      publish,
      reopen: publish,
      defer: (_, block) => () => publish(block),
      withdraw: (block) =>
        onEvent({ ...block, type: includesBlock(this.chosen, block) ? 'published' : 'withdrawn' }),
      setReadiness: notify,
      stop: notify,
    };
  }

  #store(ranges: readonly Piece[]): Result<void> {
    const written = this.node.state.store.putNotes({ [rangesNoteName]: JSON.stringify(ranges) });
    if (written.ok) this.#stored = ranges;
    return written;
  }

  #notifyReducer(): void {
    this.node.shell.dispatch({ type: 'chosen', blocks: this.chosen });
  }
}

function includesBlock(blocks: readonly Piece[], { prefix }: Piece): boolean {
  return blocks.some((each) => each.prefix === prefix);
}
