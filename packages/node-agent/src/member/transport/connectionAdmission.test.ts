import type { MultiaddrConnection } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import { describe, expect, it } from 'vitest';
import { keyFromSeed } from '../identity/keys/index.ts';
import { ConnectionAdmission } from './connectionAdmission.ts';
import { MembershipCheck } from './membershipCheck.ts';

const limits = { maxPending: 4, maxConnections: 16 };

/** A connection from a host, with only the fields that connection admission reads. */
function from(host: string): MultiaddrConnection & { readonly aborted: boolean } {
  const connection = Object.assign(new EventTarget(), {
    remoteAddr: multiaddr(`/ip4/${host}/tcp/1`),
    aborted: false,
    abort() {
      connection.aborted = true;
      connection.dispatchEvent(new Event('close'));
    },
  });
  return connection as unknown as ReturnType<typeof from>;
}

function door(members: ReadonlySet<string> = new Set()) {
  const gate = new MembershipCheck((member) => members.has(member));
  const gater = new ConnectionAdmission(limits, gate).gater();
  const knocks = (connection: MultiaddrConnection) => gater.denyInboundConnection?.(connection);
  const isTurnedAway = (n: number, connection: MultiaddrConnection) => {
    const { publicKey } = keyFromSeed(new Uint8Array(32).fill(n)).privateKey;
    const peer = { toString: () => `member-${n}`, publicKey };
    return gater.denyInboundUpgradedConnection?.(peer as never, connection);
  };
  return { knocks, isTurnedAway };
}

describe('pending handshakes', () => {
  it('are aborted beyond the limit, starting with the oldest of the host that has most', () => {
    const { knocks } = door();
    const quiet = from('192.0.2.1');
    const busy = Array.from({ length: 5 }, () => from('192.0.2.2'));
    for (const connection of [quiet, ...busy]) knocks(connection);
    expect(busy.map(({ aborted }) => aborted)).toEqual([true, true, false, false, false]);
    expect(quiet.aborted).toBe(false);
  });

  it('do not count towards the limit once their connection has closed', () => {
    const { knocks } = door();
    for (let n = 0; n < 20; n += 1) {
      const connection = from('192.0.2.1');
      knocks(connection);
      expect(connection.aborted).toBe(false);
      connection.dispatchEvent(new Event('close'));
    }
  });
});

describe('inbound connections', () => {
  it('are limited to four for each peer', () => {
    const { isTurnedAway } = door();
    const all = Array.from({ length: 5 }, () => from('192.0.2.1'));
    expect(all.map((connection) => isTurnedAway(1, connection))).toEqual([
      ...[false, false, false, false],
      true,
    ]);
    all[0]?.dispatchEvent(new Event('close'));
    expect(isTurnedAway(1, from('192.0.2.1'))).toBe(false);
  });

  it('of non-members may use half of the limit, and those of one host a quarter', () => {
    const members = new Set<string>();
    const { isTurnedAway } = door(members);
    const ofOne = [1, 2, 3, 4, 5].map((n) => isTurnedAway(n, from('192.0.2.1')));
    expect(ofOne).toEqual([false, false, false, false, true]);
    const ofOthers = [6, 7, 8, 9, 10].map((n) => isTurnedAway(n, from(`192.0.2.${n}`)));
    expect(ofOthers).toEqual([false, false, false, false, true]);
    members.add('member-10');
    expect(isTurnedAway(10, from('192.0.2.1'))).toBe(false);
  });
});
