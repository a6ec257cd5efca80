/**
 * Rewrites the commands in a message as calls of `openIpam` or `openRanges`, whose user has no command line. It works on text, because
 * other members write some of the messages, and cannot know who reads them.
 */

/** A member of `openIpam` or of `openRanges`. */
export type LibraryKind = 'replica' | 'peer';

const openEmptyAdvice = 'open an empty `stateDir` with `replicas` or `join`';

/** The calls and steps that differ between the kinds. */
interface KindAdvice {
  readonly forceRemove: string;
  readonly leave: string;
  readonly listAllocations: string;
  /** The sentence that comes before the advice to close a member. */
  readonly stopUsers: string;
  /** True if the handle has `export` and `import`. */
  readonly hasNameFiles: boolean;
}

const adviceByKind: Readonly<Record<LibraryKind, KindAdvice>> = {
  replica: {
    forceRemove: 'call remove() with all lost replicas and `force`, and erase their volumes',
    leave: 'call remove(id)',
    listAllocations: 'call list()',
    stopUsers: '',
    hasNameFiles: true,
  },
  peer: {
    forceRemove: 'call remove() with all destroyed peers and `force`',
    leave: 'call leave()',
    listAllocations: 'call allocations()',
    stopUsers: 'Stop what uses the ranges. ',
    hasNameFiles: false,
  },
};

type Rewrites = readonly (readonly [RegExp, string])[];

/** Advice that differs for a library member, and its replacement. Releases up to 0.5.0 say "node" or "member" for "host". */
const sentenceRewrites = (kind: LibraryKind, { stopUsers }: KindAdvice): Rewrites => [
  [
    /Stop (?:its|the) containers[^.`]*, then run `hedgerow rejoin TOKEN`/g,
    `${stopUsers}Close this ${kind}, move its state directory away and ${openEmptyAdvice}`,
  ],
  [
    /Get a new token from a (?:host|member)\. If this (?:host|node)[^.]*"hedgerow key renew TOKEN", and start it again/g,
    `Check that the address leads to a ${kind} of this cluster`,
  ],
  [
    /Stop the containers of this (?:host|node), then its agent\.(?: `hedgerow addr ls` lists them\.)?/g,
    `${stopUsers}Call close().`,
  ],
  [
    /On an operator (?:host|node), run `hedgerow token create`/g,
    `Unless you use \`replicas\`, call invite() on another ${kind}`,
  ],
  [/ \("hedgerow member ls" lists them\)\. If none remains.*?prints here/g, ''],
  [/, or "hedgerow member revoke" for one that never started/g, ''],
  [/: remove it with `hedgerow member revoke`/g, ', and needs no removal'],
  [/Run "hedgerow doctor" on that host/g, 'Check the network to that host'],
  [
    /Run "hedgerow leave" before stopping it, then "hedgerow join"/g,
    `Call ${kind === 'peer' ? 'leave()' : 'remove() with its own id'} before you close it, then ${openEmptyAdvice}`,
  ],
  [/with `unsafe`; `hedgerow doctor` prints it/g, 'with `force`'],
  [/forget it (with|without) `unsafe`/g, 'call remove() $1 `force`'],
  [/`unsafe`/g, '`force`'],
  [/in one command/g, 'in one call of remove()'],
  [/start (?:the|this) agent once with/g, `open this ${kind} once with`],
  [
    /([Ss]top) (?:its|the) containers and agent/g,
    kind === 'peer' ? '$1 what uses its ranges and close it' : '$&',
  ],
];

const nameFileRewrites: Rewrites = [
  [/^addr export --discarded$/, 'call export({ discarded: true })'],
  [/^addr export$/, 'call export()'],
  [/^addr import FILE --complete$/, 'call import(data, { complete: true })'],
  [/^addr import.*/, 'call import(data)'],
];

/** The action for each command. The first match applies. */
const commandRewrites = (advice: KindAdvice): Rewrites => [
  ...(advice.hasNameFiles ? nameFileRewrites : []),
  [/^(?:status|doctor).*/, 'call agent.status()'],
  [/^member ls$/, 'call agent.members()'],
  [/^pool ls$/, 'call agent.pools()'],
  [/^pool grow (\S+) (\S+)$/, "call setPool('$1=$2')"],
  [/^pool add (\S+)$/, "call setPool('$1')"],
  [
    /^pool set (\S+) (\w+)\+=(\S+)$/,
    "call setPool('$1=PREFIX,$2=$3'), repeating the pool's other `$2` properties",
  ],
  [/^pool set (\S+) (\S+)$/, "call setPool('$1=PREFIX,$2')"],
  [/^addr ls$/, advice.listAllocations],
  [/^addr show.*/, 'call agent.pools()'],
  [/^addr rm.*/, 'call release(name)'],
  [/^forget .*--unsafe.*/, advice.forceRemove],
  [/^forget (\S+)$/, "call remove('$1')"],
  [/^forget$/, 'call remove(id)'],
  [/^leave$/, advice.leave],
  [/^token create$/, 'call invite()'],
  [/^join TOKEN$/, openEmptyAdvice],
  [/^rejoin TOKEN$/, `move the state directory away and ${openEmptyAdvice}`],
  [/^init$/, 'open an empty `stateDir` with `create`'],
  [/^confirm-disk$/, 'open this `stateDir` once with `adopt: true`'],
];

const quotedCommand = /(\b[Rr]un )?([`"])hedgerow ([^`"]+)\2(?! \(needs)/g;

/** Rewrites a message. A command that has no call stays, with the option that it needs. */
export function rewordForLibrary(message: string, kind: LibraryKind): string {
  const advice = adviceByKind[kind];
  const reworded = sentenceRewrites(kind, advice).reduce(
    (text, [from, to]) => text.replace(from, to),
    message,
  );
  return reworded.replace(quotedCommand, (match, verb: string | undefined, _, command: string) => {
    const found = commandRewrites(advice).find(([pattern]) => pattern.test(command));
    if (found === undefined) return `${match} (needs \`api: true\`)`;
    const action = command.replace(...found);
    if (verb === undefined) return action.replace(/^call /, '');
    return verb === 'Run ' ? action.charAt(0).toUpperCase() + action.slice(1) : action;
  });
}
