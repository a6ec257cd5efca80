// Three Compose files that know nothing of Hedgerow, each with a private `db`, and the override of the Docker guide.

import { parse, stringify } from 'yaml';
import { openPage } from '../../callers/docPage.ts';
import type { Server } from '../systemd/site.ts';

/** Docker asks `blog_default` before `hedgerow`, and the networks of the others after it. */
export type StandardProject = 'blog' | 'photos' | 'tracker';

/** The blog publishes this port, and relays `/cgi-bin/relay?PROJECT` to the full name of that project's `web`. */
export const relayPort = 8083;

const server = (folder: string) => ({
  image: 'stack',
  command: `httpd -f -h /srv/${folder}`,
  restart: 'always',
  stop_signal: 'SIGKILL',
});
const web = { ...server('web'), volumes: ['.:/srv:ro'], depends_on: ['db'] };
const db = { ...server('db'), volumes: ['.:/srv:ro', 'data:/data'] };

const layouts: Record<StandardProject, object> = {
  blog: { services: { web, db } },
  photos: { name: 'photos', services: { web, db } },
  tracker: {
    services: { web: { ...web, networks: ['front', 'back'] }, db: { ...db, networks: ['back'] } },
    networks: { front: {}, back: { internal: true } },
  },
};

/** The blog already has an override under the older file name, which publishes its port. The guide's lines go into that file. */
function overrideFile(layout: StandardProject): string {
  return layout === 'blog' ? 'docker-compose.override.yml' : 'compose.override.yaml';
}

function override(layout: StandardProject, project: string): string {
  const guide = parse(openPage('how-to/docker.md').file('wiki/compose.override.yaml'));
  const webOverride = {
    ...guide.services.app,
    // Other projects on the host share a `db`.
    external_links: [`${project}-db-1:db`],
    ...(layout === 'tracker' && { networks: ['hedgerow'] }),
  };
  return stringify({
    ...guide,
    ...(project !== layout && { name: project }),
    services: { web: { ...(layout === 'blog' && { ports: [`${relayPort}:80`] }), ...webOverride } },
  });
}

function cgi(...lines: readonly string[]): string {
  return ['#!/bin/sh', ...lines, 'echo'].join('\n');
}

function requestCommand(name: string, seconds: number): string {
  return `timeout ${seconds} wget -SO- http://${name}/cgi-bin/visit 2>&1 | grep -o 'Answered-By: .*'`;
}

/** Installs and starts a stock file in the folder `layout`. `project` is the name of this installation. */
export async function deployStandardProject(
  host: Server,
  layout: StandardProject,
  project: string = layout,
): Promise<void> {
  const files = {
    'compose.yaml': stringify({ ...layouts[layout], volumes: { data: {} } }),
    [overrideFile(layout)]: override(layout, project),
    'web/cgi-bin/relay': cgi(requestCommand('web.$QUERY_STRING.hedgerow.internal', 4)),
    'web/cgi-bin/visit': cgi(requestCommand('db', 1), `echo Answered-By: ${project}/web`),
    'db/cgi-bin/visit': cgi(`echo Answered-By: ${project}/db`),
  };
  const writes = Object.entries(files).map(([path, text]) => `cat >${path} <<'END'\n${text}\nEND`);
  await host.sh(`mkdir -p ${layout}/{web,db}/cgi-bin; cd ${layout}
    ${writes.join('\n')}
    chmod +x */cgi-bin/*
    docker compose up -d; sync -f .`);
}
