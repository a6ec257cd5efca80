// This build recognizes the files that `hedgerow up` of a release wrote as its own, and not as the user's.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { inlineChains } from '../support/iptables.ts';
import { requires } from '../support/requires.ts';
import { createHome, thisBuild } from '../support/testNode.ts';
import { unpackTree } from './storedTree.ts';
import { onUpHost, upFlags, upRecordingsDir } from './upHost.ts';

const cleanup = createCleanup();
afterAll(() => cleanup.run());

const needs = { root: true, netns: true, binaries: ['ip', 'nft', 'iptables', 'ptp'] };

const isSkipped = requires(needs);
const forwardingUnit = '/etc/systemd/system/hedgerow-forwarding.service';

/** Runs the script on a host that has the recorded files, and any firewall rules that they set at boot. */
function withFiles(name: string, script: string) {
  const copy = createHome(cleanup);
  unpackTree(JSON.parse(readFileSync(join(upRecordingsDir, name), 'utf8')), copy);
  const boot = `[ ! -e ${forwardingUnit} ] || $(sed -n 's/^ExecStart=//p' ${forwardingUnit})`;
  return onUpHost(thisBuild.hedgerow, `cp -rP ${copy}/* /; ${boot}; ${script}`);
}

describe.skipIf(isSkipped).each(readdirSync(upRecordingsDir))(
  'the files that an earlier `up` wrote, as recorded in %s',
  (name) => {
    it('are rewritten by up, which keeps their options and replaces their rules', async () => {
      const { stdout, stderr } = await withFiles(
        name,
        `hedgerow up ${upFlags} >&2 || hedgerow init --pool default=10.46.0.0/16 >&2
      hedgerow up ${upFlags} --name birch >&2
      hedgerow status --json; iptables-save; ip6tables-save`,
      );
      expect(stderr).toContain('This host was a member');
      expect(stderr).not.toContain('you wrote or edited');
      expect(stdout).toMatch(/"zone": ?"rack-2"/);
      expect(stdout).toMatch(/10\.46\.0\.0.*MASQUERADE/);
      expect(stdout).not.toMatch(/10\.45\.0\.0|fd00:45:/);
    });

    it('are removed by down, with their rules', async () => {
      const { stdout } = await withFiles(
        name,
        `hedgerow down ${upFlags} >&2
      find /etc/hedgerow /etc/cni /etc/systemd/system /opt/cni ! -type d
      (iptables-save; ip6tables-save) | sed -n '/^-A/p'`,
      );
      expect(stdout).toBe('/etc/systemd/system/hedgerow.service\n/opt/cni/bin/hedgerow-ipam\n');
    });
  },
);

describe.skipIf(isSkipped)("the firewall rules of an earlier release's forwarding.sh", () => {
  const name = '0.2.0-fixes.json';
  const startAgent = `hedgerow init --pool default=10.45.0.0/16 --pool six=fd00:45::/64 >&2
    systemctl start hedgerow; hedgerow status --wait ready >&2`;

  it('are taken over by the agent, which keeps their order and adds an isolation rule', async () => {
    const { stdout } = await withFiles(
      name,
      `
      rules() { (iptables-save; ip6tables-save) | grep '^[-*]'; }
      taken() { while rules | grep 'comment hedgerow ' >&2; do sleep 0.2; done; }
      iptables -I FORWARD -p sctp -j DROP; iptables -A FORWARD -j REJECT
      rules; echo; ${startAgent}
      taken; rules; echo
      sh /etc/hedgerow/forwarding.sh; taken; rules; echo`,
    );
    const [before = [], ...after] = stdout.trim().split('\n\n').map(inlineChains);
    expect(before.join()).toContain('MASQUERADE');
    const isIsolation = (rule: string): boolean => rule.endsWith('-o hedgerow+ -j DROP');
    expect(after.map((rules) => rules.filter(isIsolation).length)).toEqual([2, 2]);
    // For IPv6, the agent's rule marks the packets that its nftables table masquerades.
    const expected = before.map((rule) =>
      rule.replace(/(::.* -j) MASQUERADE/, '$1 MARK --set-xmark 0x2000/0x2000'),
    );
    for (const rules of after) expect(rules.filter((rule) => !isIsolation(rule))).toEqual(expected);
  });

  it('are not taken over by the agent if the user has edited the script', async () => {
    const { stdout } = await withFiles(
      name,
      `echo '# mine' >>/etc/hedgerow/forwarding.sh; ${startAgent}
      hedgerow up ${upFlags} >&2; iptables-save; cat /etc/hedgerow/forwarding.sh`,
    );
    expect(stdout).toMatch(/^-A POSTROUTING .*comment hedgerow .*# mine/ms);
    expect(stdout).not.toMatch(/comment hedgerow\w/);
  });
});
