// The releases that benchmarks compare this build with. Reports name them by version.
import { type ReleaseBuild, releaseBuild } from '../tests/support/releases.ts';

const commits = { '0.1.2': '43d9bbca', '0.2.0': 'cab37533', '0.3.0': '0e8b7175' } as const;

/** Builds the release from the git history, unless that was done before. */
export function buildOfVersion(version: keyof typeof commits): Promise<ReleaseBuild> {
  return releaseBuild(commits[version]);
}
