import { multiaddr } from '@multiformats/multiaddr';
import { describe, expect, it } from 'vitest';
import { createKey } from '../identity/keys/index.ts';
import { dialAddresses, isOwnAddress } from './dial.ts';
import { explainDialFailure } from './failures.ts';

const [self, other] = [createKey().member, createKey().member];
const listen = ['/ip4/0.0.0.0/tcp/4710'];
const own = new Set(['192.0.2.1', '::1']);

/** A node whose dials end with these errors; `tried` are the addresses that it was given. */
function failing(...errors: readonly Error[]) {
  const tried: string[] = [];
  const dial = async (places: unknown): Promise<never> => {
    tried.push(...(places as readonly unknown[]).map(String));
    throw errors.length === 1 ? errors[0] : new AggregateError(errors);
  };
  return { tried, node: { dial } as Parameters<typeof dialAddresses>[0] };
}

function placesOf(member: string, ...hosts: readonly string[]) {
  return hosts.map((host) => multiaddr(`/ip4/${host}/tcp/4710/p2p/${member}`));
}

describe('dialling a member', () => {
  it('skips addresses that lead to this node, and reports the failure of the others', async () => {
    const { node, tried } = failing(new Error('connect ECONNREFUSED'));
    const places = placesOf(other, '127.0.0.1', '192.0.2.2');
    const dialled = await dialAddresses(node, places, { self, listen }, own);
    expect(tried).toEqual([String(places[1])]);
    expect(dialled).toMatchObject({ error: { code: 'refused' } });
  });

  it('whose only address belongs to this host fails with advice to set advertise', async () => {
    const { node, tried } = failing(new Error('never'));
    const dialled = await dialAddresses(node, placesOf(other, '127.0.0.1'), { self, listen }, own);
    expect(tried).toEqual([]);
    expect(dialled).toMatchObject({
      error: { code: 'same-address', message: expect.stringContaining('`advertise`') },
    });
    const unnamed = [multiaddr('/ip4/127.0.0.1/tcp/4710')];
    expect(await dialAddresses(node, unnamed, { self, listen }, own)).toMatchObject({
      error: { code: 'self' },
    });
  });
});

describe('the reason of a failed dial', () => {
  const found = (who: string): Error =>
    new Error(`Payload identity key ${who} does not match expected remote identity key ${other}`);
  const refused = new Error('connect ECONNREFUSED');

  it('names the address where another node answered', () => {
    const error = new AggregateError([refused, found('K3')]);
    const { code, message } = explainDialFailure(error, ['/a', '/b'], { self });
    expect(code).toBe('wrong-identity');
    expect(message).toContain('at /b is not');
  });

  it('is that this node dialled itself only if no other address failed', () => {
    const error = new AggregateError([found(self), refused]);
    const { code, message } = explainDialFailure(error, ['/a', '/b'], { self });
    expect(code).toBe('refused');
    expect(message).toContain('at /b:');
    expect(explainDialFailure(found(self), '/a', { self }).code).toBe('self');
  });
});

describe('a dial address leads to this node itself', () => {
  const leadsBack = (address: string, ...on: readonly string[]): boolean =>
    isOwnAddress(multiaddr(address), on.length > 0 ? on : listen, own);

  it('if it belongs to this host, and has the port and family of a wildcard listener', () => {
    expect(leadsBack('/ip4/192.0.2.1/tcp/4710')).toBe(true);
    expect(leadsBack('/ip4/127.0.0.2/tcp/4710')).toBe(true);
    expect(leadsBack('/ip4/192.0.2.1/tcp/4711')).toBe(false);
    expect(leadsBack('/ip4/192.0.2.2/tcp/4710')).toBe(false);
    expect(leadsBack('/ip6/::1/tcp/4710')).toBe(false);
    expect(leadsBack('/dns4/a.example/tcp/4710')).toBe(false);
  });

  it('only if it matches exactly, when the node listens on a single address', () => {
    expect(leadsBack('/ip4/127.0.0.1/tcp/4710', '/ip4/127.0.0.2/tcp/4710')).toBe(false);
    expect(leadsBack('/ip4/127.0.0.2/tcp/4710', '/ip4/127.0.0.2/tcp/4710')).toBe(true);
  });
});
