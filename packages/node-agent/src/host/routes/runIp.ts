/** Starts iproute2's `ip`, without a shell. */
import { execFile } from 'node:child_process';

/** Runs a program: `ip` with these arguments and this input. */
export type RunIp = (args: readonly string[], input: string) => Promise<IpOutput>;

/** What came out; a non-zero status is not an error of `RunIp`. */
export interface IpOutput {
  readonly stdout: string;
  readonly stderr: string;
  readonly status: number;
}

/** Starts `ip`; rejects when it is missing or takes longer than 10 s. */
export function runIp(args: readonly string[], input: string): Promise<IpOutput> {
  return new Promise((resolve, reject) => {
    const options = { timeout: 10_000, maxBuffer: 64 * 1024 * 1024 };
    const child = execFile('ip', [...args], options, (error, stdout, stderr) => {
      const status = error === null ? 0 : error.code;
      if (typeof status === 'number') resolve({ stdout, stderr, status });
      else reject(new Error(`cannot run ip (iproute2): ${error?.message ?? status}`));
    });
    child.stdin?.on('error', () => child.kill());
    child.stdin?.end(input);
  });
}
