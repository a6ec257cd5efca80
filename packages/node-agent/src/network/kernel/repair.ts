/** The result of comparing one part of the kernel with the desired state. Comparing writes nothing. */
import type { KernelAccess } from './access.ts';

/** A prefix that has no route for now. `prefix` is '' if the problem affects all routes. */
export interface RouteProblem {
  readonly prefix: string;
  readonly reason: string;
  /** Set if the route fails because of a problem on this host, and not because of where the other node is. */
  readonly isRefused?: true;
  /** Set if only one of the two nodes encrypts its traffic. The problem then stands for all of the owner's prefixes. */
  readonly isOtherMode?: true;
  /** Set if the tunnel's filter cannot be written, to what the tunnel does meanwhile. */
  readonly unfiltered?: 'closed' | 'outdated';
}

/** Changes that are written together. */
export interface Repair {
  /** One line for each change, for people to read. */
  readonly changes: readonly string[];
  /**
   * Writes the changes, and rejects if the kernel refuses. A repair of routes instead resolves to the routes that
   * failed.
   */
  apply(): Promise<readonly RouteProblem[] | undefined>;
}

/**
 * Returns a repair that runs all `lines` in one process of `command` (`ip` or `bridge`, with flags). The repair tries
 * every line, and then rejects with the first failure, if any.
 */
export function batchRepair(
  kernel: KernelAccess,
  command: string,
  lines: readonly string[],
): readonly Repair[] {
  const [program = '', ...flags] = command.split(' ');
  const apply = async (): Promise<undefined> => {
    const args = [...flags, '-force', '-batch', '-'];
    const { status, stderr } = await kernel.run(program, args, `${lines.join('\n')}\n`);
    if (status === 0) return;
    const line = lines[Number(/Command failed -:(\d+)/.exec(stderr)?.[1]) - 1] ?? '-batch';
    throw new Error(`${program} ${line}: ${stderr.split('\n')[0]}`);
  };
  return lines.length === 0 ? [] : [{ changes: lines.map((line) => `${command} ${line}`), apply }];
}
