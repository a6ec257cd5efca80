// What is generated from the diagnostics catalogue is current, and its advice leads somewhere. docs/reference/causes.md is the one
// snapshot of the messages: after a change, run this file with `-u` and read the diff.
import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { alarms, waitingCatalogue } from '@hedgerow/core/internal/diagnostics';
import { expect, it } from 'vitest';
import { alertRules } from '../generators/alertRules.ts';
import { diagnosticsPage, messagesPage, sections } from '../generators/diagnosticsPage.ts';
import { sectionAt } from './anchors.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const read = (path: string) => readFileSync(root + path, 'utf8');
const pages = globSync('docs/runbooks/*.md', { cwd: root });

it('the diagnostics reference matches the catalogue', async () => {
  await expect(diagnosticsPage()).toMatchFileSnapshot(`${root}docs/reference/diagnostics.md`);
});

it('the messages in causes.md match the catalogue', async () => {
  await expect(messagesPage()).toMatchFileSnapshot(`${root}docs/reference/causes.md`);
});

it('the alert rules match the catalogue', async () => {
  // A chart can read only its own files.
  for (const folder of ['docs/monitoring', 'deploy/helm/files'])
    await expect(alertRules()).toMatchFileSnapshot(`${root}${folder}/alerts.yaml`);
});

it('every diagnostic code names a runbook that exists', () => {
  const links = sections.flatMap(({ entries }) => entries.map(({ runbook }) => runbook));
  expect(links.filter((link) => sectionAt(link) === undefined)).toEqual([]);
});

it('the runbook of an alarm names its code', () => {
  const silent = Object.entries(alarms).filter(
    ([code, { runbook }]) => !read(runbook.replace(/#.*/, '')).includes(`\`${code}\``),
  );
  expect(silent.map(([code]) => code)).toEqual([]);
});

it('a section of the troubleshooting page names the codes that link to it', () => {
  const linked = sections
    .flatMap(({ entries }) => entries)
    .filter(({ runbook }) => runbook.includes('troubleshooting.md#'));
  expect(linked.length).toBeGreaterThan(10);
  for (const { code, runbook } of linked) expect(sectionAt(runbook)).toContain(`\`${code}\``);
});

it('the index of the runbooks lists each under the codes that point to it', () => {
  const rows = read('docs/runbooks/README.md').split('\n');
  const unlisted = [...Object.entries(alarms), ...Object.entries(waitingCatalogue)].filter(
    ([code, { runbook }]) => {
      const page = /^docs\/runbooks\/([^#]+)/.exec(runbook)?.[1];
      const isListed = (row: string) => row.includes(`(${page})`) && row.includes(`\`${code}\``);
      return page !== undefined && !rows.some(isListed);
    },
  );
  expect(unlisted.map(([code]) => code)).toEqual([]);
});

it.each(pages.filter((page) => !page.endsWith('README.md')))(
  '%s has the sections Symptom, Impact, Steps and Verification',
  (page) => {
    const headings = read(page).match(/(?<=^#+ )(Symptom|Impact|Steps|Verification)$/gm) ?? [];
    expect([...new Set(headings)]).toEqual(['Symptom', 'Impact', 'Steps', 'Verification']);
  },
);

it('the plugin does not import the diagnostics catalogue', () => {
  const plugin = globSync(['packages/cni/src/**/*.ts', 'packages/core/src/{claims,book}/**/*.ts'], {
    cwd: root,
  });
  expect(plugin.length).toBeGreaterThan(50);
  expect(plugin.filter((file) => /from '[^']*diagnostics/.test(read(file)))).toEqual([]);
});

it('every condition that suggests a destructive command states its risk', () => {
  const destructive =
    /hedgerow (forget|rejoin|member revoke|checkpoint take|migration release)|accept-loss|confirm-disk|--(force|unsafe|adopt|alone)|link delete|route flush/;
  const conditions = sections
    .filter(({ heading }) => !heading.startsWith('Refusals'))
    .flatMap(({ entries }) => entries);
  for (const { code, steps, samples, risk, riskyCauses } of conditions) {
    const causes = samples
      .filter(({ message }) => destructive.test(message))
      .map(({ cause }) => cause);
    if (causes.length > 0 || destructive.test(steps.join())) expect(risk, code).toBeDefined();
    if (riskyCauses !== undefined) expect(new Set(riskyCauses), code).toEqual(new Set(causes));
  }
});
