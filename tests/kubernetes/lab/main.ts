// `npm run lab -- kubernetes`: starts the lab with Hedgerow's image on its nodes, and keeps it up until Ctrl-C.

import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { log, step } from '../../../scripts/setup/progress.mjs';
import { createCleanup } from '../../support/cleanup.ts';
import { findUnmetNeed, thisMachine } from '../../support/requires.ts';
import { hedgerowArchive } from './images.ts';
import { importImageCommand, type Lab, nodeNames, startLab } from './lab.ts';
import { labNeeds } from './tools.ts';

// After an early Ctrl-C, the start may still be waiting for a service.
process.exit(await main(process.argv.slice(2)));

async function main(args: readonly string[]): Promise<number> {
  if (args.join() !== 'kubernetes') {
    process.stderr.write('usage: npm run lab -- kubernetes\n');
    return 2;
  }
  const unmetNeed = findUnmetNeed(labNeeds, thisMachine());
  if (unmetNeed !== undefined) {
    process.stderr.write(`The Kubernetes lab ${unmetNeed}.\n`);
    return 1;
  }
  const stopped = Promise.race(['SIGINT', 'SIGTERM', 'SIGHUP'].map((name) => once(process, name)));
  const cleanup = createCleanup();
  try {
    const started = () => Promise.race([startLab(cleanup), stopped.then(() => undefined)]);
    const lab = await step('starting Kubernetes', started);
    if (lab === undefined) return 1;
    await lab.provision(importImageCommand(await hedgerowArchive(join(lab.home, 'images'))));
    log(`The lab is up, without a pod network. Ctrl-C takes it down. In another shell, as root:

  export PATH=${writeCommands(lab)}:$PATH
  kubectl get nodes --output wide
  kubectl apply -k deploy/kubernetes
  kubectl run box --image localhost/busybox:lab
  worker-1 ip route

The logs of each machine are in ${lab.home}/NAME.`);
    await stopped;
    return 0;
  } finally {
    await step('taking the lab down', () => cleanup.run());
  }
}

/** Writes `kubectl`, `helm`, and a command per node that runs its arguments there. Returns their folder. */
function writeCommands({ home, control, node }: Lab): string {
  const bin = join(home, 'bin');
  mkdirSync(bin);
  const write = (name: string, enter: readonly string[], program = ''): void => {
    const args = enter.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' ');
    const script = `#!/bin/sh\nexec ${args} env --chdir="$PWD" ${program} "$@"\n`;
    writeFileSync(join(bin, name), script, { mode: 0o755 });
  };
  for (const program of ['kubectl', 'helm']) write(program, control.enter, program);
  for (const name of nodeNames) write(name, node(name).enter);
  return bin;
}
