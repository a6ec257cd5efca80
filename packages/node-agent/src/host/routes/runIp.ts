/** Starts iproute2's `ip`, without a shell. */

import { existsSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { runProgram } from '../../support/programs.ts';

/** Runs a program: `ip` with these arguments and this input. */
export type RunIp = (args: readonly string[], input: string) => Promise<IpOutput>;

/** What came out; a non-zero status is not an error of `RunIp`. */
export interface IpOutput {
  readonly stdout: string;
  readonly stderr: string;
  readonly status: number;
}

/** Starts `ip`; rejects when it is missing or takes longer than 10 s. */
export async function runIp(
  args: readonly string[],
  input: string,
  program = 'ip',
): Promise<IpOutput> {
  const { error, ...output } = await runProgram(program, args, { input, timeout: 10_000 });
  const status = error === null ? 0 : error.code;
  if (typeof status === 'number') return { ...output, status };
  throw new Error(`cannot run ${program} (iproute2): ${error?.message ?? status}`);
}

/** What the files of the kernel do not tell, like the protocol of a route, is seen after this time. Milliseconds. */
const mostMs = 600_000;

/**
 * Asks `ip` only where the answer may be another one than before. An agent looks at its host each minute, for as long as it runs, and to
 * start a program costs more than all that an idle agent does besides. Like `runIp`, for commands that change nothing. `look` tells what
 * the answers hang on, as text.
 */
export function createReadIp(
  run: RunIp = runIp,
  look: () => string | undefined = lookAtHost,
): RunIp {
  const answers = new Map<string, ReturnType<RunIp>>();
  let seen: string | undefined;
  let sinceMs = 0;
  return (args, input) => {
    const now = look();
    if (now === undefined || now !== seen || performance.now() - sinceMs > mostMs) {
      answers.clear();
      seen = now;
      sinceMs = performance.now();
    }
    const key = args.join(' ');
    const known = answers.get(key) ?? run(args, input);
    answers.set(key, known);
    known.catch(() => answers.delete(key));
    return known;
  };
}

/** See `createReadIp`, on this host. */
export const readIp: RunIp = createReadIp();

/** Interfaces, addresses and routes as the kernel has them now; undefined where it does not tell. */
function lookAtHost(): string | undefined {
  try {
    // The seventh and eighth column of the routes of IPv6 count users and packets.
    const six = read('ipv6_route').replace(/^((?:\S+\s+){6})\S+\s+\S+/gm, '$1');
    return JSON.stringify([networkInterfaces(), read('route'), read('if_inet6'), six]);
  } catch {
    return undefined;
  }
}

/** A table of this process's network namespace; '' for one that this kernel does not have. */
function read(table: string): string {
  const path = `/proc/self/net/${table}`;
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

/** The rows that `ip -json` printed. Throws if the text is neither empty nor JSON. */
export function rowsOf<Row>(json: string): readonly Row[] {
  const rows: unknown = json.trim() === '' ? [] : JSON.parse(json);
  return Array.isArray(rows) ? rows : [];
}

/** The rows of a `show` command of `ip` or `bridge`, never from the cache. Rejects if it fails. */
export async function ipRows<Row>(command: string, program = 'ip'): Promise<readonly Row[]> {
  const { status, stdout, stderr } = await runIp(['-json', ...command.split(' ')], '', program);
  if (status !== 0) throw new Error(`${program} ${command}: ${stderr.trim()}`);
  return rowsOf(stdout);
}

/** Runs all commands in one process, and then rejects with the first that failed. */
export async function runBatch(
  lines: readonly string[],
  program = 'ip',
  flags: readonly string[] = [],
): Promise<void> {
  if (lines.length === 0) return;
  const args = [...flags, '-force', '-batch', '-'];
  const { status, stderr } = await runIp(args, `${lines.join('\n')}\n`, program);
  if (status === 0) return;
  const line = lines[Number(/Command failed -:(\d+)/.exec(stderr)?.[1]) - 1] ?? '-batch';
  throw new Error(`${program} ${line}: ${stderr.split('\n')[0]}`);
}

/** Returns a function that runs `work`, unless it began and succeeded with the same inputs less than `ageMs` ago. */
export function skipUnchanged(
  ageMs: number,
): (inputs: unknown, work: () => Promise<void>) => Promise<void> {
  let last: { readonly key: string; readonly atMs: number } | undefined;
  return async (inputs, work) => {
    const now = { key: JSON.stringify(inputs), atMs: performance.now() };
    if (last?.key === now.key && now.atMs - last.atMs < ageMs) return;
    last = undefined;
    await work();
    last = now;
  };
}
