// Who is in charge of the firewall after `up`, on a new host and on one that 0.2.0 set up.
import { must, refuse } from '@hedgerow/core';
import { expect, it } from 'vitest';
import { gatherSettings } from '../../cli/commands/up/settings.ts';
import {
  FakeHost,
  hostWithScript,
  linesOf,
  refusalOf,
  scriptUnitFile,
  up,
  upPlan,
} from '../../cli/commands/up/testHost.ts';
import { upConfigFile, upDoneFile } from '../../cli/config/paths.ts';
import { scriptFile } from '../index.ts';

it('up replaces the unedited forwarding script of 0.2.0 with the forwarding option', async () => {
  const host = await hostWithScript();
  must(await up(host));
  expect(host.state.agent?.options).toContain('forwarding: on');
  expect([scriptFile, scriptUnitFile].filter(host.exists)).toEqual([]);
  expect(host.state.rules.size).toBe(0);
});

it("up keeps the forwarding script's rules until the agent has written its own", async () => {
  const host = await hostWithScript();
  host.node.waitForForwarding = async () => refuse('install', 'No rules.');
  expect(refusalOf(await up(host))).toBe('install: No rules.');
  expect([scriptFile, upDoneFile].filter(host.exists)).toEqual([scriptFile]);
  expect(host.state.rules.size).toBe(1);
});

it("up runs an edited forwarding script, and does not turn on the agent's rules", async () => {
  const host = await hostWithScript();
  host.write(scriptFile, 'edited');
  must(await up(host));
  expect(host.state.agent?.options).not.toContain('forwarding');
  expect(host.state.rules).toContain('edited');
  expect(host.exists(scriptUnitFile)).toBe(true);
});

it.each([scriptUnitFile, upConfigFile])(
  'up keeps the forwarding script if %s is edited',
  async (path) => {
    const host = await hostWithScript();
    host.write(path, '# edited');
    must(await up(host));
    expect(host.exists(scriptFile)).toBe(true);
  },
);

it("up has the agent manage forwarding despite a user's own up.yaml, unless that turns it off", async () => {
  const host = new FakeHost();
  host.write(upConfigFile, 'zone: a');
  must(await up(host));
  expect(must(gatherSettings(host)).script).toBe('unedited');
  host.write(upConfigFile, 'forwarding: off');
  expect(linesOf(await upPlan(host)).at(-1)).toMatch('Leave forwarding and the firewall to you');
});

it('up creates no network until the agent has configured firewalld', async () => {
  const host = new FakeHost();
  host.state.programs.add('firewall-cmd');
  host.node.waitForForwarding = async () => refuse('install', 'No rules.');
  expect(refusalOf(await up(host))).toBe('install: No rules.');
  expect(host.state.networks).toEqual({ docker: [], podman: [] });
});
