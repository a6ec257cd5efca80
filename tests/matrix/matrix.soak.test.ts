// After `hedgerow up`, containers have traffic behind each firewall and on each underlay, and `doctor` explains a broken path.
// MATRIX_SEED selects another seed.

import { beforeAll, describe, expect, it } from 'vitest';
import type { Diagnosis } from '../../packages/node-agent/src/cli/doctor/diagnose.ts';
import { builtPackage } from '../packages/builtPackage.ts';
import { firewalls } from '../packages/firewalls.ts';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { breakages } from './breakages.ts';
import { drawRows, type Row } from './rows.ts';
import { runtimes } from './runtimes.ts';
import { createSite, type DownloadSource, type Member, type Site } from './site.ts';

const seed = Number(process.env['MATRIX_SEED'] ?? 1);
const needs = {
  root: true,
  netns: true,
  binaries: ['ip', 'nft', 'dpkg-deb', 'apt-get', 'gcc', 'busybox'],
};
const timeout = 1_200_000;

/** Returns a script that fails unless the whole file arrives in time. */
function download(url: string, md5: string, seconds: number): string {
  return `timeout ${seconds} wget -qO- "${url}" | md5sum | grep -q ${md5}`;
}

/** Each container downloads from the other and from the server. It repeats no attempt after 90 s. */
async function expectTraffic(
  { members, server }: Site,
  when: string,
  attempts: number,
): Promise<void> {
  for (const member of members) {
    const sources = [...members.filter((other) => other !== member), server];
    const scripts = sources.flatMap(({ urls, md5 }) =>
      urls.map(
        (url) => `left=${attempts}
        until ${download(url, md5, 60)}; do
          left=$((left - 1))
          if [ $left = 0 ] || [ $(date +%s) -gt $deadline ]; then echo "${url}"; break; fi
          sleep 1
        done`,
      ),
    );
    const failed = await member.inContainer(
      `deadline=$(($(date +%s) + 90))\n${scripts.join('\n')}`,
    );
    expect(failed, `failed downloads on ${member.name} ${when}`).toBe('');
  }
}

async function expectNoTraffic(member: Member, { urls, md5 }: DownloadSource): Promise<void> {
  const scripts = urls.map((url) => `if ${download(url, md5, 3)}; then echo "${url}"; fi`);
  expect(await member.inContainer(scripts.join('\n')), 'downloads on a broken path').toBe('');
}

/** Resolves to the exit code, and one line for each problem and warning. */
async function doctor({
  host,
}: Member): Promise<{ code: number; problems: string; warnings: string }> {
  const { code, stdout } = await host.try('hedgerow doctor --json');
  const { findings }: Diagnosis = JSON.parse(stdout);
  const lines = (wanted: string): string =>
    findings
      .filter(({ level }) => level === wanted)
      .map(({ message, todo = '' }) => `${message}: ${todo}`)
      .join('\n');
  return { code, problems: lines('problem'), warnings: lines('warning') };
}

async function expectDiagnosis({ members, server }: Site, row: Row): Promise<void> {
  const [founder, joined] = members;
  const [local, remote] = row.isFounderLocal ? [founder, joined] : [joined, founder];
  const machines = { local, remote, server };
  const lostChains = row.runtime === 'docker' && firewalls[row.firewall].flushes;
  const healthy = await doctor(local);
  expect(healthy, `doctor before the breakage: ${healthy.problems}${healthy.warnings}`).toEqual({
    code: 0,
    problems: '',
    warnings: lostChains ? expect.stringContaining("Docker's iptables chains are missing") : '',
  });

  const { on, script, unreachable, cause, isReferred } = breakages[row.breakage];
  await machines[on].host.sh(script(runtimes[row.runtime]));
  await expectNoTraffic(unreachable === 'local' ? remote : local, machines[unreachable]);
  if (isReferred)
    expect((await doctor(local)).warnings).toContain(`"hedgerow doctor" on ${remote.name}`);
  const { code, problems, warnings } = await doctor(isReferred ? remote : local);
  expect(problems, `doctor after the breakage, with the warnings "${warnings}"`).toMatch(
    cause(remote.name),
  );
  expect(code).toBe(1);
}

describe.skipIf(requires(needs))(
  `hosts that \`up\` set up carry traffic and recover from a breakage, with MATRIX_SEED=${seed}`,
  () => {
    let debian = '';

    beforeAll(async () => {
      debian = await builtPackage();
    }, timeout);

    for (const row of drawRows(seed)) {
      const name = `${row.firewall} ${row.underlay} ${row.runtime} ${row.breakage}`;
      it.concurrent(name, { timeout }, async ({ onTestFinished }) => {
        const cleanup = createCleanup();
        onTestFinished(() => cleanup.run());
        const site = await createSite(cleanup, row, debian);
        await expectTraffic(site, 'after up', 1);
        await Promise.all(site.members.map(({ host }) => host.sh(firewalls[row.firewall].reload)));
        // The agent needs a moment to restore the rules that a reload removes.
        await expectTraffic(site, 'after the reload', 60);
        await expectDiagnosis(site, row);
      });
    }
  },
);
