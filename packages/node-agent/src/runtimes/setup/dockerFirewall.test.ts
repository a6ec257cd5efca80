import { ok, refuse } from '@hedgerow/core';
import { expect, test } from 'vitest';
import type { Host } from '../../cli/system/host.ts';
import { backendOptions, checkNetworkFitsBackend } from './dockerFirewall.ts';

/** A program without an output fails. */
function hostWith(outputs: Readonly<Record<string, string>>): Host {
  const exec: Host['exec'] = async (program) => {
    const output = outputs[program];
    return output === undefined ? refuse('install', 'failed') : ok(output);
  };
  return { exec } as Host;
}

test.each([{ docker: 'nftables' }, { docker: 'nftables+firewalld' }, { nft: 'table' }])(
  "with Docker's nftables backend, up uses nat-unprotected and refuses a network without it: %o",
  async (outputs) => {
    const host = hostWith(outputs);
    expect(await backendOptions(host)).toEqual(['gateway_mode_ipv4=nat-unprotected']);
    expect(await checkNetworkFitsBackend(host, { Name: 'old' })).toMatchObject({
      error: { message: expect.stringContaining('docker network rm old') },
    });
    const Options = { 'com.docker.network.bridge.gateway_mode_ipv4': 'nat-unprotected' };
    expect((await checkNetworkFitsBackend(host, { Name: 'new', Options })).ok).toBe(true);
  },
);

test.each([{ docker: 'iptables' }, {}])(
  "without Docker's nftables backend, up keeps Docker's default gateway mode: %o",
  async (outputs) => {
    expect(await backendOptions(hostWith(outputs))).toEqual([]);
    expect((await checkNetworkFitsBackend(hostWith(outputs), { Name: 'old' })).ok).toBe(true);
  },
);
