/** `hedgerow doctor`: what is wrong with this host, and what to do. */

import { existsSync } from 'node:fs';
import { refuse } from '@hedgerow/core';
import { helmLines } from '../../kubernetes/commands/helmAdvice.ts';
import { detectEnvironment, isInContainer } from '../environment.ts';
import { collectRepeatedFlag } from '../options.ts';
import { stepsToShow } from '../outageSteps.ts';
import { alreadyPrintedCode, printResult } from '../output.ts';
import type { CommandSpec } from './types.ts';

/**
 * The directories that `doctor` searches by default. `binDirs` has the standard one for CNI plugins, and then Debian's
 * and Podman's. `confDirs` has the standard one for network files, and then Nomad's.
 */
export const binDirs: readonly string[] = ['/opt/cni/bin', '/usr/lib/cni', '/usr/libexec/cni'];
export const confDirs: readonly string[] = ['/etc/cni/net.d', '/opt/cni/config'];

/**
 * Returns the paths at which this container sees the host's `dirs`: in place, or under /host. It omits /usr/lib/cni,
 * which belongs to the container's image.
 */
function mountedDirs(dirs: readonly string[]): readonly string[] {
  const candidates = dirs.flatMap((dir) => [dir, `/host${dir}`]);
  return candidates.filter((dir) => dir !== '/usr/lib/cni' && existsSync(dir));
}

/** `hedgerow doctor` checks this host, and fails if it finds a problem. It needs no running agent. */
export const doctor: CommandSpec = {
  usage: 'doctor',
  help: 'check this host: agent, directories, ports, clocks, forwarding, firewall, routes, runtimes, CNI plugin and networks, and send test packets',
  setUp: (command) => {
    command
      .option(
        '--bin-dir <dir>',
        `directory of CNI plugins (repeatable) (default: ${binDirs.join(', ')})`,
        collectRepeatedFlag,
      )
      .option(
        '--conf-dir <dir>',
        `directory of CNI network configurations (repeatable) (default: ${confDirs.join(', ')})`,
        collectRepeatedFlag,
      );
  },
  async run(context) {
    const { command, io } = context;
    const flags = command.opts<{ binDir?: readonly string[]; confDir?: readonly string[] }>();
    const inContainer = isInContainer(detectEnvironment(io.env));
    const cniDirs = {
      binDirs: flags.binDir ?? (inContainer ? mountedDirs(binDirs) : binDirs),
      confDirs: flags.confDir ?? (inContainer ? mountedDirs(confDirs) : confDirs),
    };
    const { diagnose, doctorText, findClosedPorts, gatherFacts, withComparison } = await import(
      '../doctor/index.ts'
    );
    const { hostToDiagnose } = await import('./up/realHost.ts');
    const facts = await gatherFacts(context.config, cniDirs, hostToDiagnose(context));
    const { status } = facts.agent;
    const closedPorts = await findClosedPorts(facts.agent.nodes);
    const diagnosis = diagnose(await withComparison({ ...facts, closedPorts }));
    const recoverySteps = status && !context.config.json ? await stepsToShow(context, status) : [];
    const report = recoverySteps.length > 0 ? { ...diagnosis, recovery: recoverySteps } : diagnosis;
    const printed = printResult(context, report, (all) =>
      [doctorText(all, io), ...helmLines(io.env, all.findings)].join('\n'),
    );
    return diagnosis.problems === 0
      ? printed
      : refuse(alreadyPrintedCode, 'at least one check failed');
  },
};
