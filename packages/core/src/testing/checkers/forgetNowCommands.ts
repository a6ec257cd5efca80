/** The commands in which an operator gave `--now`. One that was refused without any effect confirms nothing. */
import type { Input } from '../../cluster/contract/index.ts';
import type { Machine } from '../contract/index.ts';
import { forgetOutcomes, isForgetUnderWay, refusedForgetSettleMs } from '../machine/index.ts';
import { isNamedInCensus } from '../truth/index.ts';

/** One command for one member. */
export interface ForgetNowCommand {
  readonly member: string;
  readonly kind: 'forget' | 'census';
  isRefused: boolean;
}

/** A command whose outcome is open. */
interface PendingCommand {
  readonly node: Machine;
  /** How many outcomes the node had reported before the command. */
  readonly earlierOutcomeCount: number;
  hasBegun: boolean;
  refusedAtMs?: number;
}

/** Follows the commands of one run. */
export class ForgetNowCommands {
  private readonly all: ForgetNowCommand[] = [];
  private readonly pending = new Map<ForgetNowCommand, PendingCommand>();

  /** Returns the commands that this input gives. */
  stepped(node: Machine, input: Input): readonly ForgetNowCommand[] {
    for (const [command, pending] of this.pending) this.trackOutcome(command, pending);
    const commands = commandsIn(input);
    for (const command of commands) {
      this.all.push(command);
      this.pending.set(command, {
        node,
        earlierOutcomeCount: forgetOutcomes(node).length,
        hasBegun: false,
      });
    }
    return commands;
  }

  /** True if a command for the member counts. `kind` selects one kind of command. */
  has(member: string, kind?: ForgetNowCommand['kind']): boolean {
    return this.all.some(
      (each) => each.member === member && !each.isRefused && each.kind === (kind ?? each.kind),
    );
  }

  private trackOutcome(command: ForgetNowCommand, pending: PendingCommand): void {
    const { member } = command;
    const { cluster } = pending.node;
    const result = forgetOutcomes(pending.node).find(
      (each, at) => at >= pending.earlierOutcomeCount && each.member === member,
    );
    if (result === undefined) {
      pending.hasBegun = true;
      return;
    }
    if (result.outcome === 'refused' && pending.hasBegun) {
      // Other members may still complete a command that this node began and then abandoned.
      pending.refusedAtMs ??= cluster.nowMs;
      if (cluster.nowMs - pending.refusedAtMs < refusedForgetSettleMs) return;
      const isGone = cluster.nodes.some(({ replica }) => replica?.registers.isGone(member));
      command.isRefused =
        !isGone && !isForgetUnderWay(cluster, member) && !isNamedInCensus(cluster, member);
    } else command.isRefused = result.outcome === 'refused';
    this.pending.delete(command);
  }
}

function commandsIn(input: Input): readonly ForgetNowCommand[] {
  if (input.type === 'forget' && input.now)
    return [{ member: input.member, kind: 'forget', isRefused: false }];
  if (input.type !== 'giveUp' || !input.now) return [];
  return input.orders.map(({ member }) => ({ member, kind: 'census', isRefused: false }));
}
