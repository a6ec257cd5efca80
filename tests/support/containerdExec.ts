// Runs a command in a container of containerd. On a busy machine, `ctr task exec` can succeed without the command's output.

/** Returns the shell words that precede the command. */
export function containerdExec(container: string): string {
  const pid = `$(ctr task ls | grep "^${container} " | tr -s ' ' | cut -d ' ' -f 2)`;
  return `nsenter --target "${pid}" --mount --net --pid --root --wd /bin/env PATH=/bin`;
}
