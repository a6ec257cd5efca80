import { type child, nodes, packageSources, problem, type Rule } from '../source.ts';

/** What programs embed, and so may not speak of a command line: all but what only the command line shows, and the
 * diagnostics, which quote whole commands (tests/tidy/diagnostics.test.ts checks those). */
const LIBRARY =
  /^packages\/(core\/src\/(?!(testing|diagnostics)\/)|node-agent\/src\/(?!(api|cli|integrations\/(docker|import|releaseV010|restart))\/|contract\/advice|wording\/(advice|outageSteps|removals)))/;
/** These build the command lines of firewall-cmd, iptables, nft and systemctl. */
const COMMAND_BUILDERS = /\/host\/network\/(firewall\/.+|kernel\/nftables)\.ts$/;
const FLAG = /(^|[\s(])--[a-z]/;

/** The command line puts its flags in place of the names that programs use. */
export const noFlags: Rule = {
  says: 'library messages name options such as `stateDir`, not CLI flags',
  check: (files) =>
    packageSources(files)
      .filter(({ path }) => LIBRARY.test(path) && !/\/test[A-Z]\w*\.ts$/.test(path))
      .filter(({ path }) => !COMMAND_BUILDERS.test(path))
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
