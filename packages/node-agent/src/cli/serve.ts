/** Everything through which a running agent answers, each loaded only when it is wanted. */
import { ok, type Result } from '@hedgerow/core';
import type { Agent, Log } from '../agent/index.ts';
import { version } from '../support/version.ts';
import type { Config } from './config/index.ts';
import { tidyMemory } from './tidyMemory.ts';

/** What must end before the agent does. */
interface Closable {
  close(): Promise<void>;
}

/** Starts the API, and what the configuration asks for beside it. A refusal leaves none of them running. */
export async function serve(
  config: Config,
  running: Agent,
  log: Log,
): Promise<Result<readonly Closable[]>> {
  const { startApi } = await import('../api/server.ts');
  const starts: (() => Promise<Result<Closable>>)[] = [() => startApi(config.run, running)];
  const { http, ui, preserveSource } = config;
  if (http !== undefined) starts.push(() => serveNumbers(http, running));
  if (ui !== undefined) starts.push(() => serveMap(ui, config.state, running, log));
  if (preserveSource !== undefined) starts.push(() => serveFirewall(preserveSource, running, log));
  const servers: Closable[] = [tidyMemory()];
  for (const start of starts) {
    const started = await start();
    if (!started.ok) {
      await Promise.all(servers.map((server) => server.close()));
      return started;
    }
    servers.push(started.value);
  }
  return ok(servers);
}

async function serveNumbers(endpoint: string, running: Agent): Promise<Result<Closable>> {
  const { startHealth } = await import('../api/health.ts');
  const { createMetrics } = await import('../api/metrics.ts');
  const metrics = createMetrics(running, version);
  const health = await startHealth(endpoint, running, metrics);
  if (!health.ok) {
    metrics.stop();
    return health;
  }
  async function close(): Promise<void> {
    metrics.stop();
    if (health.ok) await health.value.close();
  }
  return ok({ close });
}

async function serveFirewall(
  mode: 'on' | 'off',
  running: Agent,
  log: Log,
): Promise<Result<Closable>> {
  const { preserveSources } = await import('../host/routes/index.ts');
  const keeper = preserveSources({
    network: running.status().network,
    pools: () => running.pools(),
    isOn: mode === 'on',
    warn: (message) => log.warn({}, message),
  });
  running.on('pools', keeper.update);
  return ok(keeper);
}

async function serveMap(
  endpoint: string,
  stateDir: string,
  running: Agent,
  log: Log,
): Promise<Result<Closable>> {
  const { readPage, readToken, startUi } = await import('../api/map/index.ts');
  const page = readPage();
  if (!page.ok) return page;
  const token = readToken(stateDir);
  if (!token.ok) return token;
  const ui = await startUi({ endpoint, token: token.value, page: page.value }, running);
  if (!ui.ok) return ui;
  const { url, isPrivate } = ui.value;
  log.info({}, `the live map is at ${url}`);
  if (!isPrivate) {
    const safer = '--ui 127.0.0.1:4711, and on the other host: ssh -L 4711:127.0.0.1:4711';
    log.warn(
      {},
      `other hosts can reach the live map on ${endpoint}, and an eavesdropper can read its secret URL. Safer: ${safer}`,
    );
  }
  return ui;
}
