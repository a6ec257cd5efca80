/** Which versions of Node can run an agent. */

/** Returns why this version of Node (`24.1.0`) cannot run an agent, or undefined if it can. */
export function nodeVersionProblem(version: string): string | undefined {
  if (Number.parseInt(version, 10) >= 26) return undefined;
  return `needs Node 26 or later, and this is ${version}. Install Node 26, or start the program with "npx -y node@26".`;
}
