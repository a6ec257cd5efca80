// A black-box run of one to three systemd hosts under faults. The seed fixes the schedule, but not how the processes interleave.

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCleanup } from '../../support/cleanup.ts';
import type { Needs } from '../../support/requires.ts';
import { awaitAll } from '../cluster.ts';
import { followAdvice } from './advice.ts';
import { clearBootFaults } from './bootFaults.ts';
import { checkSafety, checkService } from './checks.ts';
import { dismantle } from './dismantle.ts';
import { injectFault } from './faults.ts';
import { setUp } from './operator.ts';
import { drawSchedule, type Fault, filterFaults } from './schedule.ts';
import { createSite, logEvent, type Site } from './site.ts';
import { User } from './user.ts';

export const needs: Needs = {
  root: true,
  netns: true,
  binaries: ['ip', 'mkfs.ext4', 'nft', 'nsenter', 'dpkg-deb', 'apt-get', 'gcc', 'journalctl'],
};

/**
 * Runs a seed, or only its faults of these `kinds`, and prints the timeline. When a check fails, it also prints the
 * schedule and the journals, and rejects.
 */
export async function runSeed(seed: number, kinds?: readonly string[]): Promise<void> {
  const schedule = kinds ? filterFaults(drawSchedule(seed), kinds) : drawSchedule(seed);
  const cleanup = createCleanup();
  const site = await createSite(cleanup, `seed-${seed}`, schedule);
  const safetyTimer = setInterval(() => checkSafety(site), 500);
  logEvent(
    site,
    `${schedule.hosts} host(s), ${schedule.settings}, podman-restart: ${schedule.hasPodmanRestart}`,
  );
  try {
    await setUp(site, schedule.hosts);
    await checkService(site, site.servers);
    for (const fault of schedule.faults) await injectAndVerify(site, fault);
    logEvent(site, '--- down');
    await followAdvice(site);
    await dismantle(site);
    logEvent(site, 'passed');
  } catch (error) {
    logEvent(site, `failed: ${error}\nCHAOS_SEED=${seed} draws ${JSON.stringify(schedule)}`);
    logEvent(site, await saveDiagnostics(site));
    throw error;
  } finally {
    clearInterval(safetyTimer);
    await cleanup.run();
  }
}

/** The checks follow each fault, because the next reboot could repair what this fault broke. */
async function injectAndVerify(site: Site, fault: Fault): Promise<void> {
  const user = new User(site);
  logEvent(site, `--- ${fault.kind}`);
  await injectFault(site, user, fault);
  // The containers with restart policies must return before the user retries anything.
  await checkService(site, site.servers);
  await awaitAll(site, site.servers.map(clearBootFaults));
  await user.finish();
  await checkService(site, site.servers);
  await user.removeJobs();
}

const inspectScript = `for command in 'hedgerow status --verbose' 'docker ps -a' 'podman ps -a' 'ip route' 'ip neighbour'; do
  timeout 30 $command 2>&1 || :; done`;

/** Saves each host's journal and state, and returns their last lines for a CI log. */
export async function saveDiagnostics({ installed, label }: Site): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), `hedgerow-chaos-${label}-`));
  const lines: string[] = [];
  for (const [at, server] of installed.entries()) {
    const isOn = server.processes().length > 0;
    const state = isOn ? await server.sh(inspectScript).catch(String) : 'The host is off.';
    const text = `${await server.journal()}${state}`;
    writeFileSync(join(folder, `${at}-${server.name}.log`), text);
    lines.push(`=== ${server.name}`, ...text.split('\n').slice(-150));
  }
  return [...lines, `The whole journals are in ${folder}.`].join('\n');
}
