/** The faults that `hedgerow doctor` finds in the names of containers. */
import type { Catalogue, NoArguments, Wording } from '@hedgerow/core/internal/diagnostics';
import { applyRemedySteps, type FaultRenderer, faultRenderer } from '../../cli/doctor/findings.ts';

type WithName = { readonly name: string };

/** The arguments of each cause of each finding. */
export interface DnsFindingArguments {
  'dns-lookup': {
    failed: { readonly origin: string; readonly detail: string };
    apparmor: { readonly directory: string };
    'strict-forward-ports': NoArguments;
    unnamed: { readonly address: string };
    stale: WithName & { readonly detail: string };
    internal: WithName & { readonly server?: string };
    'name-server': WithName & { readonly detail: string; readonly servers: readonly string[] };
  };
}

/** The catalogue of these findings. */
export const dnsFindings: Catalogue<DnsFindingArguments, Wording> = {
  'dns-lookup': {
    title: 'The names of containers do not resolve',
    severity: 'critical',
    impact: 'Containers on this host reach others only by address.',
    steps: applyRemedySteps,
    runbook: 'docs/how-to/troubleshooting.md#a-name-does-not-resolve',
    messages: {
      failed: ({ origin, detail }) => ({
        message: `a lookup in hedgerow.internal from ${origin} failed: ${detail}`,
        remedy:
          'run "systemctl restart hedgerow-dns" or, without systemd, "hedgerow dns". If that does not help, let your firewall accept redirected packets on UDP port 4753',
      }),
      apparmor: ({ directory }) => ({
        message: `AppArmor's profile for dnsmasq keeps it from reading the names in ${directory}`,
        remedy: `add the line "${directory}/{,*} r," to /etc/apparmor.d/local/usr.sbin.dnsmasq, and run "apparmor_parser -r /etc/apparmor.d/usr.sbin.dnsmasq && systemctl restart hedgerow-dns"`,
      }),
      'strict-forward-ports': () => ({
        message:
          'with StrictForwardPorts=yes, firewalld rejects the queries that Hedgerow redirects to dnsmasq',
        remedy:
          'set StrictForwardPorts=no in /etc/firewalld/firewalld.conf, and run "firewall-cmd --reload". The reload drops runtime-only rules, such as bans, and the setting also opens the ports that containers publish. To do without names, run "hedgerow up --dns off"',
      }),
      unnamed: ({ address }) => ({
        message: `the Docker container with the address ${address} has no name, because the Docker driver does not update the names`,
        remedy: 'run "systemctl restart hedgerow-docker"',
      }),
      stale: ({ name, detail }) => ({
        message: `dnsmasq serves outdated names: it answers ${name}.hedgerow.internal with ${detail}`,
        remedy: 'run "systemctl restart hedgerow-dns"',
      }),
      internal: ({ name, server }) => ({
        message: `the container ${name} resolves no name in hedgerow.internal, because its internal network has no route to a name server`,
        remedy:
          server === undefined
            ? 'connect the container to a network that is not internal'
            : `recreate it with "--dns ${server}" or, in Compose, "dns: ${server}"`,
        severity: 'warning',
      }),
      'name-server': ({ name, detail, servers }) => ({
        message: `${name}.hedgerow.internal resolves on this host, but not in its own container, which asks ${servers.join(', ')}: ${detail}`,
        remedy: servers.some((server) => /^fe80:/i.test(server))
          ? 'containers cannot reach a link-local name server: put one with another address first in /etc/resolv.conf, and restart the container'
          : 'recreate the container with "--dns ADDRESS", for a name server that it reaches through this host',
      }),
    },
  },
};

/** Renders one of these findings. */
export const dnsFault: FaultRenderer<DnsFindingArguments> = faultRenderer(dnsFindings);
