// Finds the Debian archive among the sources that apt is configured for.

import { spawnSync } from 'node:child_process';
import { Failure } from './progress.mjs';

/** The main suites. Those for security updates and backports have a suffix, and may be in another archive. */
const DEBIAN_SUITE = /^(bullseye|bookworm|trixie|forky|duke|sid|testing|(un|old|oldold)?stable)$/;

/**
 * The URI of Debian's archive as apt takes it, which may be a mirror list. `HEDGE_DEBIAN_MIRROR` overrides it.
 * @returns {string | undefined}
 */
export function findMirror() {
  const override = process.env.HEDGE_DEBIAN_MIRROR;
  if (override) return checkedOverride(override);
  const fetched = aptSources([]);
  const debian = fetched.find(({ label }) => label === 'Debian');
  if (debian !== undefined) return debian.uri;
  const isUnknown = ({ uri, suite }) =>
    !fetched.some((each) => each.uri === uri && each.suite === suite);
  return likelyMirror(aptSources(['--no-release-info']).filter(isUnknown));
}

/** @param {string} uri */
function checkedOverride(uri) {
  if (/^[a-z+]+:\/\S+$/.test(uri)) return uri;
  throw new Failure(
    `HEDGE_DEBIAN_MIRROR is "${uri}", which is not a URI. Set it to one like http://HOST/debian.`,
  );
}

/**
 * Before its first update, apt does not know who publishes a source, and vendors use Debian's suite names too.
 * A wrong choice fails the check against Debian's keys.
 * @param {ReturnType<typeof aptSources>} sources
 */
function likelyMirror(sources) {
  const candidates = sources.filter(({ suite }) => DEBIAN_SUITE.test(suite));
  const hasUpdates = ({ uri, suite }) =>
    sources.some((each) => each.uri === uri && each.suite === `${suite}-updates`);
  const likely =
    candidates.find(hasUpdates) ??
    candidates.find(({ entry }) => /\/debian\.(sources|list):/.test(entry)) ??
    candidates.find(({ uri }) => /^mirror|\/\/[^/]+\/debian\/$/.test(uri)) ??
    candidates.find(({ uri }) => uri.endsWith('/debian/'));
  return likely?.uri;
}

/**
 * The sources with the component `main`: by default, only those whose lists apt has fetched. Empty without apt.
 * @param {string[]} options
 * @returns {{ uri: string, suite: string, label: string, entry: string }[]}
 */
function aptSources(options) {
  const format = '$(REPO_URI)\t$(RELEASE)\t$(LABEL)\t$(SOURCESENTRY)';
  const args = ['indextargets', ...options, '--format', format, 'Component: main'];
  const { stdout } = spawnSync('apt-get', args, { encoding: 'utf8' });
  return (stdout ?? '')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('cdrom:'))
    .map((line) => {
      const [uri, suite, label, entry] = line.split('\t');
      return { uri, suite, label, entry };
    });
}
