// An attacker in its own process, so that its cost does not count as the cluster's. Started as `node attacker.ts
// NAME,NAME SECONDS ORDER`, where ORDER is its configuration as JSON. It runs each attack for SECONDS, and prints the
// number of attempts of each as JSON.

import { attacks } from './attacks/all.ts';

const [names = '', seconds = '1', configJson = '{}'] = process.argv.slice(2);
const attemptCounts: Record<string, number> = {};
for (const name of names.split(',')) {
  const attack = attacks[name];
  if (attack === undefined) throw new Error(`there are ${Object.keys(attacks).join(', ')}`);
  const runAttack = await attack(JSON.parse(configJson));
  let count = 0;
  // On a busy machine the time may end before the first attempt. It is then doubled.
  for (let round = 0; count === 0 && round < 7; round += 1)
    count = await runAttack(AbortSignal.timeout(Number(seconds) * 1000 * 2 ** round));
  attemptCounts[name] = count;
}
process.stdout.write(JSON.stringify(attemptCounts));
process.exit(0);
