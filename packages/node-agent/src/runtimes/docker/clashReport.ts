/**
 * Tells the agent which running containers the driver would refuse if they were created again, so that `status` warns
 * before a deployment removes them. It does not depend on the option `dns`, because the refusal does not either.
 */
import { type ProjectAtRisk, writeProjectsAtRisk } from '../../containers/rundir/dockerClashes.ts';
import { ContainerSurvey, listContainers, projectLabel } from './containerSurvey.ts';
import { findClashes, partiesOf, projectsAtRisk } from './nameClashes.ts';

interface Options {
  readonly runDir: string;
  readonly engine: string;
}

/** The delay between a change and the update, so that one update covers a whole deployment. */
const batchDelayMs = 2000;

/** Keeps the agent's list of projects at risk current. No method rejects. */
export class ClashReport {
  readonly #options: Options;
  readonly #signal: AbortSignal;
  #timer: NodeJS.Timeout | undefined;
  #lastUpdate: Promise<void> = Promise.resolve();

  constructor(options: Options, signal: AbortSignal) {
    this.#options = options;
    this.#signal = signal;
    signal.addEventListener('abort', () => clearTimeout(this.#timer));
  }

  /** Updates the list soon. */
  noteChange(): void {
    if (this.#signal.aborted) return;
    this.#timer ??= setTimeout(() => {
      void this.#lastUpdate.then(() => {
        this.#timer = undefined;
        return this.update();
      });
    }, batchDelayMs).unref();
  }

  /** Updates the list. If Docker does not answer, or the run directory is missing, the next update makes up for it. */
  update(): Promise<void> {
    this.#lastUpdate = this.#lastUpdate
      .then(async () => writeProjectsAtRisk(this.#options.runDir, await this.#find()))
      .catch(() => undefined);
    return this.#lastUpdate;
  }

  async #find(): Promise<readonly ProjectAtRisk[]> {
    const [{ engine }, signal] = [this.#options, this.#signal];
    const ofCompose = await listContainers(engine, { label: [projectLabel] }, signal);
    if (ofCompose.length === 0) return [];
    const survey = new ContainerSurvey(engine, signal);
    await survey.read(await listContainers(engine, {}, signal));
    const suspects = findClashes(survey.containers, survey.networks).flatMap(partiesOf);
    await survey.inspect(suspects.filter(({ isAssumed }) => isAssumed));
    return projectsAtRisk(survey.containers, survey.networks);
  }
}
