/** Keeps a host's routes, tunnel and firewall rules in the kernel. A member without a run directory loads none of that code. */
import { ok } from '@hedgerow/core';
import { hostOf } from '../containers/feature.ts';
import type { FeatureSpec } from '../member/startMember.ts';
import { readMasqueradedPools } from './firewall/podNetwork.ts';

/** The feature that routes the traffic of containers. List it after `containers()`. Code: `bad-option`. */
export function network(): FeatureSpec {
  return {
    checkState(_, { masqueradeNetwork }) {
      const pools = masqueradeNetwork ? readMasqueradedPools(masqueradeNetwork) : undefined;
      return pools?.ok === false ? pools : ok(undefined);
    },
    async open(parts) {
      const host = hostOf(parts);
      if (host === undefined) return ok({});
      const { openNetwork } = await import('./agent/hostNetwork.ts');
      return ok(openNetwork(host));
    },
  };
}
