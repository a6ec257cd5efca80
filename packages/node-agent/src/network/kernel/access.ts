/** All access to the kernel's network state goes through `KernelAccess`, so that tests can replace the host. */
import { writeFileSync } from 'node:fs';
import { textOrEmpty } from '../../support/files.ts';
import { runProgram } from '../../support/programs.ts';
import { type IpOutput, parseJsonRows, type RunIp, readIp, runIp } from '../../support/runIp.ts';
import { runWg } from './runWg.ts';

/** The programs and files of a host. */
export interface KernelAccess {
  /** Runs a program without a shell. A missing one has the status `notInstalledStatus`, except `ip`, for which the call rejects. */
  run(program: string, args: readonly string[], input?: string): Promise<IpOutput>;
  /** Lists addresses or main-table routes with `ip`, from a cache while they are unchanged. */
  readonly readIp: RunIp;
  /** Returns a file's text, or '' if it cannot be read. */
  readFile(path: string): string;
  writeFile(path: string, text: string): void;
  /** The private key for the WireGuard device. It is not in the desired state, which is written to a file. */
  readonly tunnelSecret?: string | undefined;
  /**
   * A digest of each nftables table's listing, taken when this process wrote it. If this is set, a table that another
   * process wrote counts as different.
   */
  readonly ownTables?: Map<string, string>;
}

/** The exit status of a missing program, as in a shell. */
export const notInstalledStatus = 127;

/** Accesses the real kernel, in the network namespace of this process. */
export const realKernel: KernelAccess = {
  async run(program, args, input = '') {
    if (program === 'ip') return runIp(args, input);
    if (program === 'wg') return runWg(realKernel.run, args, input);
    const env = { ...process.env, PATH: `${process.env['PATH'] || '/usr/bin'}:/usr/sbin:/sbin` };
    const { error, ...output } = await runProgram(program, args, { input, env, timeout: 30_000 });
    if (error === null) return { ...output, status: 0 };
    if (typeof error.code === 'number') return { ...output, status: error.code };
    // The message of Node would only repeat the arguments.
    if (error.signal && !error.killed)
      return { stdout: '', stderr: `crashed with ${error.signal}`, status: 1 };
    if (error.code !== 'ENOENT') return { stdout: '', stderr: error.message, status: 1 };
    return { stdout: '', stderr: 'not installed', status: notInstalledStatus };
  },
  readIp,
  readFile: textOrEmpty,
  writeFile: writeFileSync,
};

/** The standard output of a command. Throws the first line of its error if it failed. */
export function outputOf(command: string, { status, stdout, stderr }: IpOutput): string {
  if (status === 0) return stdout;
  throw new Error(`${command}: ${stderr.trim().split('\n')[0] || `exit status ${status}`}`);
}

/** The rows of a `show` command of `ip` or `bridge`, never from the cache. Rejects if it fails. */
export async function readShowCommandRows<Row>(
  kernel: KernelAccess,
  command: string,
): Promise<readonly Row[]> {
  const [program = '', ...args] = command.split(' ');
  return parseJsonRows(outputOf(command, await kernel.run(program, ['-json', ...args])));
}
