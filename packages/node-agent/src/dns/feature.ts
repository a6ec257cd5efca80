/** Serves the DNS names of containers on a host. A member without a run directory loads none of that code. */
import { ok } from '@hedgerow/core';
import { hostOf } from '../containers/feature.ts';
import type { FeatureSpec } from '../member/startMember.ts';

/** The feature that serves DNS names. List it after `containers()`. */
export function dns(): FeatureSpec {
  return {
    async open(parts) {
      const host = hostOf(parts);
      if (host === undefined) return ok({});
      const { serveDnsNames } = await import('./service.ts');
      return ok(serveDnsNames(host));
    },
  };
}
