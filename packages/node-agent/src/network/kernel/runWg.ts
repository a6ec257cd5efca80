/**
 * Runs `wg` with pipes as its standard streams. Node gives a child Unix sockets, which `wg` cannot open as `/dev/stdin`.
 * Ubuntu's AppArmor profile also forbids it to write to them, or to read a key file outside /etc/wireguard. AppArmor does
 * not restrict pipes.
 */
import type { IpOutput } from '../../support/runIp.ts';

type RunProgram = (program: string, args: readonly string[], input: string) => Promise<IpOutput>;

/** It uses only shell builtins, so the input is on no command line. */
const wgWrapperScript = `read -r line
output=$(echo "$line" | wg "$@" 2>&1)
status=$?
printf '%s\\n' "$output"
exit $status`;

/** Runs `wg` with at most one line of input. If `wg` is missing, the status is 127. */
export async function runWg(
  run: RunProgram,
  args: readonly string[],
  input: string,
): Promise<IpOutput> {
  const { status, stdout, stderr } = await run(
    '/bin/sh',
    ['-c', wgWrapperScript, 'sh', ...args],
    input,
  );
  return status === 0
    ? { status, stdout, stderr }
    : { status, stdout: '', stderr: stderr + stdout };
}
