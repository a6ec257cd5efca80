/** Turns calls of firewalld's programs into repairs. */
import { shellQuote } from '../../../support/text.ts';
import { type KernelAccess, outputOf } from '../../kernel/access.ts';
import type { Repair } from '../../kernel/repair.ts';

/** Returns the repair that runs a command with these options, or none if there are no options. */
export function commandRepair(
  kernel: KernelAccess,
  [program, ...target]: readonly [string, ...string[]],
  options: readonly string[],
): readonly Repair[] {
  const args = [...target, ...options];
  const change = [program, ...args.map(shellQuote)].join(' ');
  const apply = async (): Promise<undefined> => {
    outputOf(change, await kernel.run(program, args));
  };
  return options.length === 0 ? [] : [{ changes: [change], apply }];
}

/** Returns the command that changes the permanent configuration. */
export function permanentConfigCommand(isRunning: boolean): readonly [string, ...string[]] {
  return isRunning ? ['firewall-cmd', '--permanent'] : ['firewall-offline-cmd'];
}
