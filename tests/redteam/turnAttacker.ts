// An attacker that strikes in turns. Forked as `turnAttacker.ts NAME ORDER`, with the order as JSON. It sends 0 when it is ready.
// Each message is the length of a turn in milliseconds, and its answer is the number of attempts.

import { attacks } from './attacks/all.ts';

const [name = '', configJson = '{}'] = process.argv.slice(2);
const attack = attacks[name];
if (attack === undefined) throw new Error(`there are ${Object.keys(attacks).join(', ')}`);
const runAttack = await attack(JSON.parse(configJson));
process.on('message', async (ms: number) =>
  process.send?.(await runAttack(AbortSignal.timeout(ms))),
);
process.on('disconnect', () => process.exit(0));
process.send?.(0);
