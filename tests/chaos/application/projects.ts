// Two Compose projects with the same services: nginx, an application and Redis. Each adds its name to every answer.

import { stringify } from 'yaml';
import { openPage } from '../../callers/docPage.ts';
import type { Server } from '../systemd/site.ts';
import type { StandardProject } from './standardProjects.ts';

export type Project = 'shop' | 'wiki';

/** `proxy` follows the Docker guide's recipe for nginx. `plain` is an nginx that resolves its backend only when it starts. */
export type Service = 'proxy' | 'plain' | 'app' | 'db';

/** The ports that the hosts publish. */
export const ports: Record<Project, Record<'proxy' | 'plain', number>> = {
  shop: { proxy: 8081, plain: 8091 },
  wiki: { proxy: 8082, plain: 8092 },
};

/** Builds the image `stack` from the host's own programs and the libraries that they load. */
const buildImage = `cp -a /srv/busybox /run/stack; cd /run/stack
  programs='/usr/sbin/nginx /usr/bin/redis-server /usr/bin/redis-cli'
  cp --dereference $programs bin
  cp --dereference --parents $(ldd $programs | grep -o '/[^ ]*\\.so[^ ]*' | sort -u) /etc/passwd /etc/group .
  mkdir -p var/lib/nginx
  tar -c . | docker import - stack
  rm -r /run/stack`;

/** A CGI script. It writes to Redis, and asks on the same connection which one that was. `?bare` omits the project from the name. */
function applicationScript(project: Project): string {
  return `#!/bin/sh
db=db.${project}.hedgerow.internal
[ "$QUERY_STRING" != bare ] || db=db.hedgerow.internal
file=$(printf 'INCR visits\\nCONFIG GET dbfilename\\n' | timeout 2 redis-cli -h $db 2>/dev/null | grep rdb)
[ -z "$file" ] || echo "Answered-By: \${file%.rdb}/db"
printf 'Answered-By: ${project}/app\\nReplica: %s\\n\\n' "$(hostname)"
`;
}

function nginxConfig(project: Project, server: string): string {
  return `daemon off; user root; pid /tmp/nginx.pid; events {}
http {
  access_log off;
  add_header Answered-By ${project}/nginx always;
  ${server}
}`;
}

function documentedProxyConfig(project: Project): string {
  return openPage('how-to/docker.md').file('proxy/default.conf').replace('.shop.', `.${project}.`);
}

/** It names the container, because the service's name would lead it to replicas that the test removes again. */
function resolveOnceConfig(project: Project): string {
  return `server {
  listen 80;
  location / {
    proxy_pass http://${project}-app-1.hedgerow.internal;
    proxy_connect_timeout 2s;
  }
}`;
}

function composeFile(project: Project): string {
  // Both projects have these names on one network, so the driver refuses them without links.
  const links = ['proxy', 'plain', 'app', 'db'].map((name) => `${project}-${name}-1:${name}`);
  const common = {
    image: 'stack',
    restart: 'always',
    volumes: ['.:/srv:ro'],
    external_links: links,
  };
  const proxy = (name: 'proxy' | 'plain'): object => ({
    ...common,
    command: `nginx -e stderr -c /srv/${name}.conf`,
    ports: [`${ports[project][name]}:80`],
  });
  const services: Record<Service, object> = {
    proxy: proxy('proxy'),
    plain: proxy('plain'),
    app: {
      ...common,
      command: 'httpd -f -h /srv/app',
      // As process 1, the server would ignore SIGTERM.
      stop_signal: 'SIGKILL',
      // Before Docker 29, the driver recognizes a container at a boot only by this. A service that is scaled cannot have one.
      ...(project === 'wiki' && { mac_address: '02:00:00:00:00:01' }),
    },
    db: {
      ...common,
      // The web server shows a request that was meant for another container, which Redis would only refuse.
      command: `sh -c 'httpd -h /srv/db; exec redis-server --protected-mode no --dbfilename ${project}.rdb'`,
    },
  };
  const networks = { default: { name: 'hedgerow', external: true } };
  return stringify({ name: project, services, networks }, { aliasDuplicateObjects: false });
}

/** Gives a host the image and the folders of both projects. */
export async function installProjects(server: Server): Promise<void> {
  await server.sh(buildImage);
  for (const project of ['shop', 'wiki'] as const) {
    const files = {
      'compose.yaml': composeFile(project),
      'proxy.conf': nginxConfig(project, documentedProxyConfig(project)),
      'plain.conf': nginxConfig(project, resolveOnceConfig(project)),
      'app/cgi-bin/visit': applicationScript(project),
      'db/cgi-bin/visit': `#!/bin/sh\nprintf 'Answered-By: ${project}/db\\n\\n'`,
    };
    const writes = Object.entries(files).map(
      ([path, text]) => `cat >${path} <<'END'\n${text}\nEND`,
    );
    await server.sh(`mkdir -p ${project}/{app,db}/cgi-bin; cd ${project}
      ${writes.join('\n')}
      chmod +x */cgi-bin/visit
      sync ..; find . -exec sync {} +`);
  }
}

/** Runs `docker compose` in the folder of a project. */
export async function compose(
  server: Server,
  project: Project | StandardProject,
  args: string,
): Promise<void> {
  await server.sh(`cd ${project}; docker compose ${args}`);
}

/** Kills the process of a service's first container, and waits until Docker has restarted it. */
export async function crash(server: Server, project: Project, service: Service): Promise<void> {
  await server.sh(`pid() { docker inspect --format {{.State.Pid}} ${project}-${service}-1; }
    killed=$(pid); kill -KILL $killed
    while pid | grep -qxE "0|$killed"; do sleep 0.2; done`);
}
