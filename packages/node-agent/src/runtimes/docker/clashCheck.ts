/**
 * Refuses the address of a container that has never run, if a plain name could then lead one Compose project to
 * another. A request passes unchecked if Docker does not answer, as at a boot, when it starts only containers that have run.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Log } from '../../contract/log.ts';
import { clashMessage } from './clashMessage.ts';
import { daemonState } from './connection.ts';
import {
  ContainerSurvey,
  type ListedContainer,
  listContainers,
  listedName,
  projectLabel,
} from './containerSurvey.ts';
import { findClashes, type NamedContainer, pairOf, partiesOf } from './nameClashes.ts';

interface Options {
  readonly engine: string;
  readonly log: Pick<Log, 'warn'>;
}

/** After Docker has been silent for this long, the driver asks systemd whether it is starting. */
const promptAnswerMs = 200;
/** Without systemd, Docker counts as starting after this much further silence. */
const startingSilenceMs = 3000;

/** Checks Docker's requests for the addresses of containers. */
export class ClashCheck {
  readonly #options: Options;
  readonly #signal: AbortSignal;
  /** True while a starting Docker owes an answer. Its further requests then do not wait. */
  #isDockerStarting = false;

  constructor(options: Options, signal: AbortSignal) {
    this.#options = options;
    this.#signal = signal;
  }

  /**
   * Returns why Docker's open request in `subnet` is refused, if it is. `caller` is the container's name, or '' before
   * Docker 29. The driver then refuses any request while Docker starts a container that would cause a clash.
   */
  async refusal(subnet: string, caller: string): Promise<string | undefined> {
    if (this.#isDockerStarting) return undefined;
    const signal = AbortSignal.any([this.#signal]);
    const created = await this.#listCreated(signal);
    const candidates = created.filter((row) => caller === '' || listedName(row) === caller);
    if (candidates.length === 0) return undefined;
    try {
      const survey = new ContainerSurvey(this.#options.engine, signal);
      await survey.read(await this.#listRelevant(candidates, signal), subnet);
      return await findRefusal(survey, caller);
    } catch (error) {
      const why = (error as Error).message;
      this.#options.log.warn({}, `cannot check the plain names of a new container: ${why}`);
      return undefined;
    }
  }

  /** Lists the containers that have never run. Returns none if Docker is starting, or fails. */
  async #listCreated(signal: AbortSignal): Promise<readonly ListedContainer[]> {
    const { engine } = this.#options;
    const listing = listContainers(engine, { status: ['created'] }, signal).catch(() => []);
    const within = (ms: number) => Promise.race([listing, sleep(ms, undefined, { ref: false })]);
    const prompt = await within(promptAnswerMs);
    if (prompt !== undefined) return prompt;
    const state = await daemonState(engine);
    if (state === 'running') return listing;
    const late = await within(state === 'starting' ? 0 : startingSilenceMs);
    if (late !== undefined) return late;
    this.#isDockerStarting = true;
    void listing.then(() => {
      this.#isDockerStarting = false;
    });
    return [];
  }

  /** A container outside Compose can clash only with one inside, which spares a host without Compose the whole list. */
  async #listRelevant(
    candidates: readonly ListedContainer[],
    signal: AbortSignal,
  ): Promise<readonly ListedContainer[]> {
    const { engine } = this.#options;
    if (candidates.some(({ Labels }) => Labels?.[projectLabel]))
      return listContainers(engine, {}, signal);
    return [...candidates, ...(await listContainers(engine, { label: [projectLabel] }, signal))];
  }
}

async function findRefusal(survey: ContainerSurvey, caller: string): Promise<string | undefined> {
  const mayBeCaller = ({ state, name }: NamedContainer): boolean =>
    state === 'new' && (caller === '' || name === caller);
  const suspects = findClashes(survey.containers, survey.networks)
    .map(partiesOf)
    .filter((parties) => parties.some(mayBeCaller))
    .flat();
  if (suspects.length === 0) return undefined;
  const locked = await survey.inspect(
    suspects.filter(
      ({ name, state, isAssumed }) => name !== caller && (state === 'new' || isAssumed),
    ),
  );
  // A new container that is not starting has no address yet. Its own start will be checked.
  const isIdle = ({ id, name, state }: NamedContainer): boolean =>
    state === 'new' && name !== caller && !locked.has(id);
  const clashes = findClashes(survey.containers, survey.networks).filter(
    (clash) => !pairOf(clash).some(isIdle),
  );
  const culprit = clashes.flatMap(partiesOf).find((each) => mayBeCaller(each) && !isIdle(each));
  if (culprit === undefined) return undefined;
  return clashMessage({
    culprit,
    clashes: clashes.filter((clash) => partiesOf(clash).includes(culprit)),
    isCallerKnown: caller !== '',
    dataRoot: survey.dataRoot,
  });
}
