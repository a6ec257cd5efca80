/** Words the refusal of a container that would make a plain name ambiguous, and recognizes it again. It is pure. */
import { type NameClash, type NamedContainer, pairOf } from './nameClashes.ts';

/** Docker stores a refusal with the container, so later versions must still recognize this text. */
const clashPhrase = 'would make a plain name ambiguous';
/** The most clashes that one refusal explains. */
const maxExplained = 4;

/** A refused request. */
interface Refusal {
  readonly culprit: NamedContainer;
  /** The clashes that involve the culprit. */
  readonly clashes: readonly NameClash[];
  /** False if the request may be that of another container. */
  readonly isCallerKnown: boolean;
  /** Docker's `data-root`. */
  readonly dataRoot: string;
}

/** Names the containers of each clash, and the cures. */
export function clashMessage({ culprit, clashes, isCallerKnown, dataRoot }: Refusal): string {
  const distinct = Map.groupBy(clashes, ({ client, name }) => `${serviceText(client)} ${name}`);
  const explained = [...distinct.values()].flatMap(([first]) => first ?? []).slice(0, maxExplained);
  const reasons = explained.map(
    ({ client, name, rival }) => `in ${client.name}, "${name}" could lead to ${rival.name}`,
  );
  if (distinct.size > explained.length)
    reasons.push(`and ${distinct.size - explained.length} more`);
  const sentences = [
    `${culprit.name} ${clashPhrase}: ${reasons.join('; ')}`,
    ...(culprit.isAssumed ? [unreadableSettingsText(dataRoot)] : []),
    ...cures(explained),
    ...(isCallerKnown ? [] : [bystanderText(culprit)]),
  ];
  return sentences.join('. ');
}

/** True if a container's stored error is a refusal that another container caused. */
export function isRefusedAsBystander(error: string, container: string): boolean {
  const culprit = new RegExp(`(\\S+) ${clashPhrase}`).exec(error)?.[1];
  return culprit !== undefined && culprit !== container;
}

function serviceText({ project, service }: NamedContainer): string {
  return `the service ${service} of ${project}`;
}

function cures(clashes: readonly NameClash[]): readonly string[] {
  const links = [...Map.groupBy(clashes, ({ client }) => serviceText(client))].map(
    ([service, own]) =>
      `"external_links: [${own.map(({ link }) => link).join(', ')}]" to ${service}`,
  );
  const stopped = new Set(
    clashes.flatMap(pairOf).flatMap(({ state, name }) => (state === 'stopped' ? name : [])),
  );
  const serviceClash = clashes.find(({ name, rival }) => name === rival.service);
  return [
    'Rename what the projects have in common, and run "docker compose up -d --remove-orphans"',
    ...(serviceClash
      ? [
          `Or, with Compose 5.7 or later, set "use_service_name_alias: false" on the network ${serviceClash.network} in both projects`,
        ]
      : []),
    `Or add ${links.join(', and ')}`,
    ...(stopped.size > 0 ? [`Or remove what is stopped: ${[...stopped].join(', ')}`] : []),
  ];
}

function unreadableSettingsText(dataRoot: string): string {
  const cause = `The driver sees none of its links and aliases, because it cannot read ${dataRoot}/containers`;
  return /^\/(home|root|run\/user)(\/|$)/.test(dataRoot)
    ? `${cause}: set ProtectHome=read-only with "systemctl edit hedgerow-docker", and restart that service`
    : `${cause}: give the driver read access to it`;
}

function bystanderText({ name }: NamedContainer): string {
  return `If you started another container together with ${name}, start that one again: Docker before 29 does not say whose request this is`;
}
