/**
 * Messages name options as programs have them, `stateDir` say, since a program may embed the agent. On the command line the
 * same options are flags.
 */

const flags: Readonly<Record<string, string>> = {
  stateDir: '--state',
  runDir: '--run',
  cluster: '--cluster',
  listen: '--listen',
  advertise: '--advertise',
  nodeAddresses: '--node-address',
  peers: '--peer',
  forgetAfterMs: '--forget-after',
  holdDownProbe: '--hold-down-probe',
  adopt: '--adopt',
  alone: '--alone',
  authorityKey: '--authority-key',
  passphrase: '--passphrase-file',
  member: '--for',
  force: '--force',
  abandon: '--abandon',
  ignoreBlind: '--ignore-blind',
  isEnd: '--end',
  unsafe: '--unsafe',
  against: '--against',
};

/** The text with flags in place of options that stand in backquotes. */
export function inFlags(text: string): string {
  return text.replace(/`(\w+)`/g, (word, name: string) => flags[name] ?? word);
}
