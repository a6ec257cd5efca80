/** The commands in which an operator gave `--now`. One that was refused without any effect confirms nothing. */
import type { Input } from '../../cluster/contract/index.ts';
import type { Machine } from '../contract/index.ts';
import { isForgetUnderWay, outcomesOf, refusalSettlesMs } from '../machine/internal.ts';
import { isNamedInCensus } from '../truth/index.ts';

/** One command for one member. */
export interface NowCommand {
  readonly member: string;
  readonly by: 'forget' | 'census';
  isRefused: boolean;
}

/** A command whose outcome is open. */
interface Pending {
  readonly node: Machine;
  /** How many outcomes the node had reported before the command. */
  readonly earlier: number;
  hasBegun: boolean;
  refusedAtMs?: number;
}

/** Follows the commands of one run. */
export class NowCommands {
  private readonly all: NowCommand[] = [];
  private readonly pending = new Map<NowCommand, Pending>();

  /** Returns the commands that this input gives. */
  stepped(node: Machine, input: Input): readonly NowCommand[] {
    for (const [command, pending] of this.pending) this.follow(command, pending);
    const commands = commandsIn(input);
    for (const command of commands) {
      this.all.push(command);
      this.pending.set(command, { node, earlier: outcomesOf(node).length, hasBegun: false });
    }
    return commands;
  }

  /** True if a command for the member counts. `by` selects one kind of command. */
  has(member: string, by?: NowCommand['by']): boolean {
    return this.all.some(
      (each) => each.member === member && !each.isRefused && each.by === (by ?? each.by),
    );
  }

  private follow(command: NowCommand, pending: Pending): void {
    const { member } = command;
    const { cluster } = pending.node;
    const end = outcomesOf(pending.node).find(
      (each, at) => at >= pending.earlier && each.member === member,
    );
    if (end === undefined) {
      pending.hasBegun = true;
      return;
    }
    if (end.outcome === 'refused' && pending.hasBegun) {
      // Other members may still complete a command that this node began and then abandoned.
      pending.refusedAtMs ??= cluster.nowMs;
      if (cluster.nowMs - pending.refusedAtMs < refusalSettlesMs) return;
      const isGone = cluster.nodes.some(({ replica }) => replica?.registers.isGone(member));
      command.isRefused =
        !isGone && !isForgetUnderWay(cluster, member) && !isNamedInCensus(cluster, member);
    } else command.isRefused = end.outcome === 'refused';
    this.pending.delete(command);
  }
}

function commandsIn(input: Input): readonly NowCommand[] {
  if (input.type === 'forget' && input.now)
    return [{ member: input.member, by: 'forget', isRefused: false }];
  if (input.type !== 'giveUp' || !input.now) return [];
  return input.orders.map(({ member }) => ({ member, by: 'census', isRefused: false }));
}
