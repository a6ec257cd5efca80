/** Which versions of Node can run an agent. */

/**
 * Returns why this version of Node (`22.13.1`) cannot run an agent, or undefined if it can. The state database needs
 * `isTransaction` of `node:sqlite` to roll back a failed write. Node 22.13 and every Node 23 have the module without it.
 */
export function nodeVersionProblem(version: string): string | undefined {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major >= 24 || (major === 22 && minor >= 18)) return undefined;
  return (
    `needs Node 22.18 or later (but not 23), and this is ${version}. Install Node 24, or start the program with "npx -y node@24". Only the commands of the ` +
    'npm package "hedgerow" bring their own Node, not its library (see docs/how-to/install.md). Nothing was changed.'
  );
}
