/**
 * The documented limits under which a checker may excuse a failure. docs/explanation/safety.md lists the same names, and
 * tests/tidy/exceptions.test.ts compares them.
 */

/** The name of each limit. S1 accepts a duplicate under the first seven. */
export const limitNames = [
  'a running node was forgotten',
  'a forgotten node starts with offline blocks',
  'a force-forgotten machine runs',
  'two copies of a machine allocate from one block',
  'one copy of a machine gave up a block that the other uses',
  'a Byzantine member granted addresses twice',
  'a Byzantine member uses addresses that it granted',
  'a forgotten node',
  'a cloned node',
  'a Byzantine member',
  'space that was granted twice',
  'space of a force-forgotten member',
  'a change that only force-forgotten members knew',
  'a range that only removed members stored',
  'offline blocks of a restored disk',
  'a retired node drops its own log',
  'a node admitted by a retired sponsor',
  "a VM's second pod",
  'a VM that the lookup cannot find',
  'a majority of the voters was lost',
  'an undetected copy or restore has voted',
  'the lost half of the voters continued alone',
  'half of the voters were lost',
  'a register without a quorum of voting guardians',
  'a register that only leaving members keep',
  'a member that returned after others had fenced it for a census',
  'a grant left unpublished by a member in quarantine or without a quorum',
  'a grant of space that its recipient already has from a Byzantine member',
  'a grant to a retired member',
  'a quarantined node',
  'a starting node that no member can confirm',
  'a peer without a pinned range',
  'a pool outside the zone',
  'an address that is kept for a name',
  'no quorum for --forget-after',
  'a full disk',
  'a fast monotonic clock after an unset wall clock',
  'no member is left to recover',
  'too many voters are dead',
] as const;

/** @internal A documented limit, by its name in safety.md. */
export type Limit = (typeof limitNames)[number];
