// `doctor` names the cause of a failed lookup.
import { expect, it } from 'vitest';
import { checkNames } from './checks.ts';
import { parseNameServers } from './containerResolvers.ts';
import type { DnsNameFacts } from './facts.ts';

function problems(names: Partial<DnsNameFacts>, ofHost?: string): string {
  const lookupOf = (failure?: string) => (failure === undefined ? {} : { failure });
  return checkNames({
    lookup: lookupOf(ofHost),
    overlaps: [],
    names: { containers: [], hasStrictForwardPorts: false, ...names },
    packets: [{ label: 'the network', repair: '', paths: [], lookup: {} }],
  })
    .filter(({ level }) => level === 'problem')
    .map(({ message, todo }) => `${message}; ${todo}`)
    .join('\n');
}

it('doctor blames AppArmor only if dnsmasq runs but resolves no name', () => {
  const confined = { apparmorDeniedDir: '/run/hedgerow/dns/hosts' };
  expect(problems(confined, 'ENOTFOUND')).toMatch(
    /AppArmor.*\/run\/hedgerow\/dns\/hosts\/\{,\*\} r,/,
  );
  expect(problems(confined, 'ECONNREFUSED')).not.toContain('AppArmor');
  expect(problems(confined)).toBe('');
});

it('doctor blames StrictForwardPorts only if the DNS lookup fails', () => {
  const strict = { hasStrictForwardPorts: true };
  expect(problems(strict, 'ECONNREFUSED')).toMatch(/StrictForwardPorts=yes.*StrictForwardPorts=no/);
  expect(problems(strict)).toBe('');
});

it.each([
  [{ outcome: 'resolves' }, /^$/],
  [{ outcome: 'unnamed', address: '10.0.0.2' }, /10\.0\.0\.2.*restart hedgerow-docker/],
  [{ outcome: 'stale', name: 'db', detail: 'ENOTFOUND' }, /db\.hedgerow.*restart hedgerow-dns/],
  [
    { outcome: 'name-server', name: 'db', detail: 'ETIMEOUT', servers: ['fe80::1%eth0'] },
    /fe80::1.*link-local/,
  ],
] as const)(
  "doctor gives the matching advice for a running container's DNS lookup: %j",
  (lookup, said) => {
    expect(problems({ containers: [lookup] })).toMatch(said);
  },
);

it('parseNameServers reads the servers of resolv.conf, including one with an interface scope', () => {
  const text = '# nameserver 192.0.2.9\nnameserver fe80::1%eth0\nnameserver\t192.0.2.1 # router\n';
  expect(parseNameServers(text)).toEqual(['fe80::1%eth0', '192.0.2.1']);
});
