import { expect, it } from 'vitest';
import { addressesOfHost, scanAddresses } from './liveAddresses.ts';
import { namespaceOf } from './namespaces.ts';
import { parseFibTrie, parseIfInet6 } from './netFiles.ts';

it("local addresses are parsed from the kernel's fib_trie and if_inet6 formats", () => {
  const trie = `Local:
  +-- 0.0.0.0/0 3 0 5
     |-- 0.0.0.0
        /0 universe UNICAST
     |-- 10.0.1.5
        /32 host LOCAL
     |-- 10.0.1.63
        /32 link BROADCAST
     |-- 10.0.1.70
        /32 link UNICAST
        /32 host LOCAL
`;
  expect(parseFibTrie(trie)).toEqual(['10.0.1.5', '10.0.1.70']);
  const list = 'fd000000000000000000000000000005 02 40 00 80     eth0\n';
  expect(parseIfInet6(list)).toEqual(['fd00:0000:0000:0000:0000:0000:0000:0005']);
});

it("the scan for container addresses skips the agent's own network namespace", async () => {
  expect(addressesOfHost()).toContain('127.0.0.1');
  // A namespace is read through its first process, which is rarely this one.
  const { addresses } = await scanAddresses();
  expect(addresses.filter(({ process }) => namespaceOf(process) === namespaceOf('self'))).toEqual(
    [],
  );
});
