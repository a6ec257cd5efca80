// Imports each file of its arguments through the library, and through the command line and the local API. Prints the outcomes.

import { readFileSync } from 'node:fs';
import { must, openIpam } from '@hedgerow/node-agent';
import { runCommand } from '../../packages/node-agent/src/cli/testCli.ts';

const [home, ...files] = process.argv.slice(2);
const [stateDir, runDir] = [`${home}/state`, `${home}/run`];
const listen = ['/ip4/127.0.0.1/tcp/0'];
const pools = ['vpn=10.8.0.0/15'];
const ipam = must(await openIpam({ stateDir, runDir, listen, pools, api: true, create: true }));

async function importText(file: string): Promise<string> {
  const outcome = await ipam.import(readFileSync(file, 'utf8'), { dryRun: true });
  return outcome.ok ? `would import ${outcome.value.added} addresses` : outcome.error.message;
}

for (const file of files) {
  const library = await importText(file);
  const env = { HEDGEROW_STATE: stateDir, HEDGEROW_RUN: runDir };
  const { out, err } = await runCommand(['addr', 'import', file], env);
  console.log(JSON.stringify([library, out + err]));
}
await ipam.close();
