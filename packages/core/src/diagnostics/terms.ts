/** The words of advice that depend on who reads it. A host's operator runs commands, and a library member's program makes calls. */

/** A host, a member of `openIpam`, or one of `openRanges`. */
export type MemberKind = 'host' | LibraryKind;
/** A member of `openIpam` or of `openRanges`. */
export type LibraryKind = 'replica' | 'peer';

const commonCalls = {
  status: 'agent.status()',
  'status --json': 'agent.status()',
  'status --verbose': 'agent.status()',
  doctor: 'agent.status()',
  map: 'agent.map()',
  'member ls': 'agent.members()',
  'pool ls': 'agent.pools()',
  'token create': 'invite()',
  forget: 'remove(id)',
  'forget NAME': 'remove(id)',
  'forget NAME --unsafe --authority-key FILE': 'remove() with `force`',
} as const;

/** The commands that have a call on both kinds of library member. */
type Command = keyof typeof commonCalls | 'addr ls' | 'leave';

const calls: Readonly<Record<LibraryKind, Readonly<Record<Command, string>>>> = {
  replica: { ...commonCalls, 'addr ls': 'list()', leave: 'remove() with its own id' },
  peer: { ...commonCalls, 'addr ls': 'allocations()', leave: 'leave()' },
};

/** The wording for one kind of member. */
export interface Terms {
  readonly kind: MemberKind;
  /** The command in backquotes, or its call. */
  name(command: Command): string;
  /** "run" and the command, or "call" and its call. */
  run(command: Command): string;
  /** Like `run`, at the start of a sentence. */
  Run(command: Command): string;
  /** A command that has no call, and so needs a library member's local API. */
  cli(command: string): string;
  /** Chooses between the text for a host and that for both kinds of library member. */
  either(host: string, library: string): string;
  /** Completes "stop" for a member whose addresses must no longer be used. */
  readonly itsUsers: string;
  /** How a machine becomes a new member when its state cannot be used any more. */
  readonly joinAsNew: string;
  /** How one start gets an option. The option follows. */
  readonly startOnceWith: string;
}

/** The wording of the catalogues as the documentation lists them. */
export const hostTerms: Terms = {
  kind: 'host',
  name: (command) => `\`hedgerow ${command}\``,
  run: (command) => `run \`hedgerow ${command}\``,
  Run: (command) => `Run \`hedgerow ${command}\``,
  cli: (command) => `\`hedgerow ${command}\``,
  either: (host) => host,
  itsUsers: 'its containers and agent',
  joinAsNew: 'move its state directory away and run `hedgerow join TOKEN`',
  startOnceWith: 'start the agent once with',
};

function libraryTerms(kind: LibraryKind, itsUsers: string): Terms {
  return {
    kind,
    name: (command) => calls[kind][command],
    run: (command) => `call ${calls[kind][command]}`,
    Run: (command) => `Call ${calls[kind][command]}`,
    cli: (command) => `\`hedgerow ${command}\` (needs \`api: true\`)`,
    either: (_, library) => library,
    itsUsers,
    joinAsNew:
      'move its state directory away and open an empty `stateDir` with `replicas` or `join`',
    startOnceWith: `open this ${kind} once with`,
  };
}

/** The wording of each kind. */
export const termsByKind: Readonly<Record<MemberKind, Terms>> = {
  host: hostTerms,
  replica: libraryTerms('replica', 'the replica if it is open'),
  peer: libraryTerms('peer', 'what uses its ranges, close the peer if it is open'),
};
