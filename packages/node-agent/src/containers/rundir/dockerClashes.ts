/** In this file, the Docker driver tells the agent which running containers it would refuse if they were created again. */
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { textOrEmpty } from '../../support/files.ts';

/** The containers of one project that would be refused, and one of the reasons: in `client`, `name` could lead to `other`. */
export interface ProjectAtRisk {
  readonly containers: readonly string[];
  readonly name: string;
  readonly client: string;
  readonly other: string;
  /** The link that the client lacks, as CONTAINER:ALIAS. */
  readonly link: string;
}

function clashesPath(runDir: string): string {
  return `${runDir}/docker-clashes.json`;
}

/** Replaces the file if it differs, or removes it if the list is empty. Throws if it cannot. */
export function writeProjectsAtRisk(runDir: string, projects: readonly ProjectAtRisk[]): void {
  const [path, text] = [clashesPath(runDir), JSON.stringify(projects)];
  if (projects.length === 0) rmSync(path, { force: true });
  else if (text !== textOrEmpty(path)) {
    writeFileSync(`${path}.new`, text, { mode: 0o644 });
    renameSync(`${path}.new`, path);
  }
}

/** Reads what the driver wrote. A missing or malformed file yields no projects. */
export function readProjectsAtRisk(runDir: string): readonly ProjectAtRisk[] {
  try {
    const projects: readonly ProjectAtRisk[] = JSON.parse(textOrEmpty(clashesPath(runDir)) || '[]');
    return projects.filter(({ containers }) => Array.isArray(containers));
  } catch {
    return [];
  }
}
