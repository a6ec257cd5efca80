// Runs a command in a container of containerd. On a busy machine, `ctr task exec` can succeed without the command's output.

/** Returns the shell words that precede the command. */
export function containerdExec(container: string): string {
  const pid = `$(ctr task ls | awk -v name=${container} '$1 == name { print $2 }')`;
  return `nsenter --target "${pid}" --mount --net --pid --root --wd /bin/env PATH=/bin`;
}
