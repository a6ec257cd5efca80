/**
 * Rewrites the commands in a message as calls of `openIpam`, whose user has no command line. It works on text, because
 * other members write some of the messages, and cannot know who reads them.
 */

/** A member of `openIpam` or of `openRanges`. */
export type LibraryKind = 'replica' | 'peer';

const openEmptyAdvice = 'open an empty `stateDir` with `replicas` or `join`';
const forceRemoveAdvice =
  'call remove() with all lost replicas and `force`, and erase their volumes';

/** Advice that differs for a replica, and its replacement. Releases up to 0.5.0 say "node" or "member" for "host". */
const sentenceRewrites: readonly (readonly [RegExp, string])[] = [
  [
    /Stop (?:its|the) containers[^.`]*, then run `hedgerow rejoin TOKEN`/g,
    `Close this replica, move its state directory away and ${openEmptyAdvice}`,
  ],
  [
    /Get a new token from a (?:host|member)\. If this (?:host|node)[^.]*"hedgerow key renew TOKEN", and start it again/g,
    'Check that the address leads to a replica of this cluster',
  ],
  [
    /Stop the containers of this (?:host|node), then its agent\.(?: `hedgerow addr ls` lists them\.)?/g,
    'Call close().',
  ],
  [
    /On an operator (?:host|node), run `hedgerow token create`/g,
    'Unless you use `replicas`, call invite() on another replica',
  ],
  [/ \("hedgerow member ls" lists them\)\. If none remains.*?prints here/g, ''],
  [/, or "hedgerow member revoke" for one that never started/g, ''],
  [/: remove it with `hedgerow member revoke`/g, ', and needs no removal'],
  [/Run "hedgerow doctor" on that host/g, 'Check the network to that host'],
  [
    /Run "hedgerow leave" before stopping it, then "hedgerow join"/g,
    `Call remove() with its own id before you close it, then ${openEmptyAdvice}`,
  ],
  [/with `unsafe`; `hedgerow doctor` prints it/g, 'with `force`'],
  [/forget it (with|without) `unsafe`/g, 'call remove() $1 `force`'],
  [/`unsafe`/g, '`force`'],
  [/in one command/g, 'in one call of remove()'],
  [/start (?:the|this) agent once with/g, 'open this replica once with'],
];

/** The action for each command. The first match applies. */
const commandRewrites: readonly (readonly [RegExp, string])[] = [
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
  [/^addr export --discarded$/, 'call export({ discarded: true })'],
  [/^addr export$/, 'call export()'],
  [/^addr import FILE --complete$/, 'call import(data, { complete: true })'],
  [/^addr import.*/, 'call import(data)'],
  [/^addr ls$/, 'call list()'],
  [/^addr show.*/, 'call agent.pools()'],
  [/^addr rm.*/, 'call release(name)'],
  [/^forget .*--unsafe.*/, forceRemoveAdvice],
  [/^forget (\S+)$/, "call remove('$1')"],
  [/^(?:forget|leave)$/, 'call remove(id)'],
  [/^token create$/, 'call invite()'],
  [/^join TOKEN$/, openEmptyAdvice],
  [/^rejoin TOKEN$/, `move the state directory away and ${openEmptyAdvice}`],
  [/^init$/, 'open an empty `stateDir` with `create`'],
  [/^confirm-disk$/, 'open this `stateDir` once with `adopt: true`'],
];

const quotedCommand = /(\b[Rr]un )?([`"])hedgerow ([^`"]+)\2(?! \(needs)/g;

/** Rewrites a message. A command that has no call stays, with the option that it needs. */
export function rewordForLibrary(message: string): string {
  const reworded = sentenceRewrites.reduce((text, [from, to]) => text.replace(from, to), message);
  return reworded.replace(quotedCommand, (match, verb: string | undefined, _, command: string) => {
    const found = commandRewrites.find(([pattern]) => pattern.test(command));
    if (found === undefined) return `${match} (needs \`api: true\`)`;
    const action = command.replace(...found);
    if (verb === undefined) return action.replace(/^call /, '');
    return verb === 'Run ' ? action.charAt(0).toUpperCase() + action.slice(1) : action;
  });
}
