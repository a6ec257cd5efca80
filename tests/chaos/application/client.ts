// A client outside the cluster that sends requests to one project without a break, and checks who answers each.

import { setTimeout as sleep } from 'node:timers/promises';
import { run } from '../../support/run.ts';
import { logEvent, type Site } from '../systemd/site.ts';

interface Answer {
  readonly askedAtMs: number;
  /** The services that took part, from the first to the database. A request that fails has fewer. */
  readonly services: readonly string[];
  /** The container of the application. */
  readonly replica: string | undefined;
}

const pauseMs = 300;

/** A client is served once this many requests in a row have reached the database. */
const requiredSuccesses = 4;

function lastService({ services }: Answer): string {
  return services.at(-1) ?? 'nothing';
}

export class Client {
  readonly #site: Site;
  readonly #url: string;
  readonly #expected: readonly string[];
  readonly #answers: Answer[] = [];

  /** Starts to send requests. The first wrong answer fails the site. */
  constructor(site: Site, project: string, url: string, services = ['nginx', 'app', 'db']) {
    this.#site = site;
    this.#url = url;
    this.#expected = services.map((service) => `${project}/${service}`);
    const end = new AbortController();
    const running = this.#run(end.signal).catch((error) => site.failure.abort(error));
    site.cleanup.add(`the client of ${url}`, () => {
      end.abort();
      return running;
    });
  }

  /** Says why the client has not been served since that time, as a problem for `settle`. */
  outages(sinceMs: number): readonly string[] {
    const last = this.#since(sinceMs).slice(-requiredSuccesses);
    const complete = last.filter(({ services }) => services.length === this.#expected.length);
    if (complete.length === requiredSuccesses) return [];
    return [`the last requests to ${this.#url} reached ${last.map(lastService).join(', ')}`];
  }

  /** Counts the requests since that time that got no further than this service. */
  endedAt(service: string, sinceMs: number): number {
    return this.#since(sinceMs).filter((answer) => lastService(answer).endsWith(`/${service}`))
      .length;
  }

  /** Counts the containers of the application that have answered since that time. */
  replicas(sinceMs: number): number {
    return new Set(this.#since(sinceMs).flatMap(({ replica }) => replica ?? [])).size;
  }

  #since(sinceMs: number): readonly Answer[] {
    return this.#answers.filter(({ askedAtMs }) => askedAtMs >= sinceMs);
  }

  async #run(end: AbortSignal): Promise<void> {
    while (!end.aborted) {
      const answer = await this.#ask();
      if (answer.services.some((service, at) => service !== this.#expected[at]))
        throw new Error(`${this.#url} was answered by ${answer.services.join(' > ')}`);
      const previous = this.#answers.at(-1);
      if (previous === undefined || lastService(previous) !== lastService(answer))
        logEvent(this.#site, `${this.#url} reaches ${lastService(answer)}`);
      this.#answers.push(answer);
      await sleep(pauseMs);
    }
  }

  async #ask(): Promise<Answer> {
    const askedAtMs = performance.now();
    const curl = ['curl', '--silent', '--include', '--noproxy', '*', '--max-time', '5', this.#url];
    const { stdout } = await run('nsenter', [`--net=${this.#site.subnets.router.path}`, ...curl]);
    const values = (header: string): string[] =>
      stdout.match(new RegExp(`(?<=^${header}: )\\S+`, 'gm')) ?? [];
    return { askedAtMs, services: values('Answered-By').reverse(), replica: values('Replica')[0] };
  }
}
