// Which running containers the driver reports as refused at their next creation, with a fake of Docker.
import { expect, it } from 'vitest';
import { readProjectsAtRisk, writeProjectsAtRisk } from '../../containers/rundir/dockerClashes.ts';
import { ClashReport } from './clashReport.ts';
import {
  type FakeContainer,
  type FakeContainers,
  startComposeDocker,
} from './composeDocker.fixture.ts';

const patience = { timeout: 60_000 };
const both = { networks: ['private', 'hedgerow'] };
const withApp = (app: FakeContainer): FakeContainers => ({
  'wiki-app-1': app,
  'wiki-db-1': { networks: ['private'] },
  'shop-db-1': {},
});

/** Each report replaces an outdated one. */
async function reportOf(containers: FakeContainers, options: { hiddenRoot?: string } = {}) {
  const { engine, home: runDir } = await startComposeDocker(containers, options);
  writeProjectsAtRisk(runDir, [{ containers: ['old'], name: '', client: '', other: '', link: '' }]);
  await new ClashReport({ engine, runDir }, new AbortController().signal).update();
  return readProjectsAtRisk(runDir);
}

it('the driver reports each running container of a clash, by project', patience, async () => {
  const reason = { name: 'db', client: 'wiki-app-1', other: 'shop-db-1', link: 'wiki-db-1:db' };
  expect(await reportOf({ ...withApp({}), 'wiki-app-2': {} })).toEqual([
    { containers: ['wiki-app-1', 'wiki-app-2'], ...reason },
    { containers: ['shop-db-1'], ...reason },
  ]);
});

const domainLink = ['db.wiki.hedgerow.internal:db'];
const cases: readonly [string, FakeContainer, readonly string[]][] = [
  ['has a link of 0.8.0 into our domain', { ...both, addedLinks: domainLink }, ['wiki-app-1']],
  ['has a link of 0.8.0 to a container', { ...both, addedLinks: ['wiki-db-1:db'] }, ['wiki-app-1']],
  ['has a link of its Compose file', { ...both, links: ['wiki-db-1:db'] }, []],
  ['has such a link, and only our network', { links: ['wiki-db-1:db'] }, []],
  ['is stopped', { state: 'exited' }, ['shop-db-1']],
  ['was refused', { state: 'created' }, []],
];

it.each([
  ...cases,
  [
    'has a link of 0.8.0, and only our network',
    { addedLinks: ['wiki-db-1:db'] },
    ['wiki-app-1'],
  ] as const,
])(
  'the driver reports the right containers if the client %s',
  patience,
  async (_, app, expected) => {
    expect((await reportOf(withApp(app))).flatMap(({ containers }) => containers)).toEqual(
      expected,
    );
  },
);

it.each(cases)(
  "without Docker's files, the driver reports the same if the client %s",
  patience,
  async (_, app, expected) => {
    const report = await reportOf(withApp(app), { hiddenRoot: '/home/no-such-docker' });
    expect(report.flatMap(({ containers }) => containers)).toEqual(expected);
  },
);
