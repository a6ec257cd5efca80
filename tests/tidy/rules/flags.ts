import { type child, nodes, packageSources, problem, type Rule } from '../source.ts';

const PACKAGES = /^packages\/(core|node-agent)\/src\//;
/** The code that may name flags. Programs embed all the rest. */
const MAY_NAME_FLAGS = [
  // The diagnostics quote whole commands; tests/tidy/diagnostics.test.ts checks those.
  /^packages\/core\/src\/(testing|diagnostics)\//,
  /\/test[A-Z]\w*\.ts$/,
  // Only the command line shows these.
  /\/src\/(api|cli|kubernetes|runtimes|migration\/(import|releaseV010)|(dns|network)\/setup)\//,
  /\/src\/\w+\/(commands|doctor)\//,
  /\/src\/(member\/wording\/(advice|outageSteps|removals)|support\/privateSocket)\.ts$/,
  // These build the command lines of firewall-cmd, iptables, nft and systemctl.
  /\/src\/network\/(firewall\/.+|kernel\/nftables)\.ts$/,
];
const FLAG = /(^|[\s(])--[a-z]/;

/** The command line puts its flags in place of the names that programs use. */
export const noFlags: Rule = {
  says: 'library messages name options such as `stateDir`, not CLI flags',
  check: (files) =>
    packageSources(files)
      .filter(({ path }) => PACKAGES.test(path) && !MAY_NAME_FLAGS.some((each) => each.test(path)))
      .flatMap((file) =>
        nodes(file)
          .filter(({ node }) => FLAG.test(textOf(node)))
          .map(({ node }) =>
            problem(
              file,
              node.start,
              'name the option of the library in backquotes; see cli/flagNames.ts',
            ),
          ),
      ),
};

/** The text of a string, or of a part of a template. */
function textOf(node: Parameters<typeof child>[0]): string {
  if (node.type === 'Literal' && typeof node['value'] === 'string') return node['value'];
  if (node.type !== 'TemplateElement') return '';
  const { raw } = (node['value'] ?? {}) as { readonly raw?: string };
  return raw ?? '';
}
