// Writes docs/api, docs/reference/cli.md and the local API's response schemas: `npm run api`.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { commandsFile, commandsPage } from './commandsPage.ts';
import { apiPages, folder } from './pages.ts';
import { responseSchemas, responsesFile } from './responseSchemas.ts';

writeFileSync(commandsFile, commandsPage());
writeFileSync(responsesFile, responseSchemas());

const { pages, warnings } = await apiPages();
for (const warning of warnings) process.stderr.write(`${warning}\n`);
rmSync(folder, { recursive: true, force: true });
for (const [path, page] of pages) {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), page);
}
process.exitCode = warnings.length > 0 ? 1 : 0;
