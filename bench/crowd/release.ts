// The same simultaneous joins in release 0.1.1. Its simulator models gossipsub less closely than this one, in two ways that change the
// count of messages. Both are corrected here, so that the builds differ only in their protocol code.
import { join } from 'node:path';
import type { Machine } from '../../packages/core/src/testing/index.ts';
import { Relay } from '../../packages/core/src/testing/world/relay.ts';
import { buildOfVersion } from '../releases.ts';
import type { Crowd } from './crowd.ts';

/** The version of the release. The private members that are named below are those of its simulator. */
export const release = '0.1.1';

type Methods<Name extends string> = Record<Name, (...given: Machine[]) => void>;

interface ReleasedLinks {
  readonly wires: Methods<'link'>;
  readonly relay: Methods<'take' | 'tell'> & { readonly carrier: Methods<'carry' | 'tellIds'> };
}

/** A crowd that runs the release's code. */
export async function releasedCrowd(count: number, linkMs: number): Promise<Crowd> {
  const { tree } = await buildOfVersion(release);
  const released: { Crowd: typeof Crowd } = await import(join(tree, 'bench/crowd/crowd.ts'));
  const crowd = new released.Crowd(count, linkMs);
  const links = crowd.cluster.links as unknown as ReleasedLinks;
  graftOnConnect(links);
  countReplyOnce(links, (messages) => {
    const gossip = crowd.tally.kinds.get('gossip');
    if (gossip !== undefined) gossip.messages += messages;
  });
  return crowd;
}

/** The release's agents add a new peer to a small mesh at once; its simulator waits for up to a second. */
function graftOnConnect({ wires, relay }: ReleasedLinks): void {
  const { connected, pruned } = Relay.prototype as unknown as Methods<'connected' | 'pruned'>;
  const grafting = Object.assign(relay, { connected, pruned });
  around(wires, 'link', (link, ...ends) => {
    link();
    grafting.connected(...ends);
  });
}

/** The release's agents reply to a request for ids with one message; its simulator counts one for each update. */
function countReplyOnce({ relay }: ReleasedLinks, correct: (messages: number) => void): void {
  let isFetching = true;
  for (const name of ['take', 'tell'] as const) {
    around(relay, name, (run) => {
      isFetching = false;
      run();
      isFetching = true;
    });
  }
  for (const [name, messages] of [['tellIds', 1] as const, ['carry', -1] as const]) {
    around(relay.carrier, name, (run) => {
      run();
      if (isFetching) correct(messages);
    });
  }
}

function around<Name extends string>(
  target: Methods<Name>,
  name: Name,
  wrapper: (run: () => void, ...given: Machine[]) => void,
): void {
  const method = target[name];
  target[name] = (...given) => wrapper(() => method.apply(target, given), ...given);
}
