import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type CommandOutput, envIn, runCommand } from './testCli.ts';

let base = '';
beforeAll(() => {
  base = mkdtempSync(join(tmpdir(), 'hg-usage-'));
  writeFileSync(join(base, 'config.yaml'), '');
});
afterAll(() => rmSync(base, { recursive: true }));

/** Runs a command on a host without state or an agent. */
function hedgerow(args: string): Promise<CommandOutput> {
  return runCommand(args === '' ? [] : args.split(' '), envIn(base));
}

const pool = '--pool default=10.244.0.0/16';

/** Arguments that the parser refuses, and the expected message. */
const unparsed: readonly (readonly [string, RegExp])[] = [
  ['stauts', /no command "hedgerow stauts"\. Did you mean status\?/],
  ['evict', /no command "hedgerow evict".* init, join/],
  ['evict --help', /no command "hedgerow evict"/],
  ['help nope', /no command "hedgerow nope"/],
  ['help token crate', /no command "hedgerow token crate"\. Did you mean create\?/],
  ['token', /hedgerow token needs a command/],
  ['token crate', /Did you mean create\?/],
  ['key rotat', /Did you mean rotate\?/],
  ['status --jsn', /no option --jsn\. Did you mean --json\?/],
  ['agent --rest 7d', /no option --rest\. Write --hold-down, with the same value/],
  ['status --json=yes', /--json takes no value/],
  ['status now', /no arguments.*"now"/],
  ['addr show 10.0.0.1 10.0.0.2', /only <address>.*"10\.0\.0\.2"/],
  ['init --pol default=10.0.0.0/16', /no option --pol\. Did you mean --pool\?/],
  ['init --pool', /--pool needs a value: --pool <spec>/],
  [`${pool} init`, /hedgerow init --pool/],
  ['forget', /hedgerow forget needs <host>\.\.\./],
  ['token revoke', /hedgerow token revoke needs <id>/],
];

/** What a command itself refuses. */
const refused: readonly (readonly [string, RegExp])[] = [
  ['status --state here', /--state: must be an absolute path/],
  ['status --wait up', /--wait takes "ready", not "up"/],
  ['forget birch --timeout soon', /--timeout must be a duration, .*"soon"/],
  ['leave --timeout 1', /--timeout must be a duration/],
  ['agent --reclaim-delay 5s', /--reclaim-delay: .*3 heartbeats/],
  ['join', /--token-file/],
  ['init', /--pool NAME=CIDR/],
  ['init --pool default', /write NAME=CIDR/],
  ['init --pool default=10.0.0.5/24', /bits set beyond/],
  ['init --pool default=10.0.0.0/24,block=20', /block length from 24 to 32/],
  ['init --pool a=10.0.0.0/16 --pool b=10.0.4.0/24', /overlap/],
  [`init ${pool} --members none`, /--members: must be a number/],
  [`init ${pool} --members 0`, /--members: must be 1 or more/],
  [`init ${pool} --cluster My_Cluster`, /cluster must be 1 to 63 of a-z/],
  [`init ${pool} --authority banana`, /authorities.* must be a peer id/],
  ['token create --ttl soon', /--ttl must be a duration/],
  ['token create --ttl 366d', /from 1s to 365d/],
  ['token create --uses 0', /--uses must be a whole number/],
  ['token create --for birch', /--for .*"hedgerow key"/],
  ['token create --role king', /--role .*member, sponsor, operator/],
];

describe('wrong usage', () => {
  test.each([...unparsed, ...refused])(
    '"%s" exits with code 2 and Hedgerow\'s own message',
    async (args, expected) => {
      const { code, out, err } = await hedgerow(args);
      expect(err).toMatch(expected);
      expect(err).not.toMatch(/^error:|expected .*received/im);
      expect({ code, out }).toEqual({ code: 2, out: '' });
    },
  );

  test.each(unparsed)('"%s" points to --help', async (args) => {
    expect((await hedgerow(args)).err).toMatch(/ See: hedgerow[\w -]* --help$/);
  });
});

test.each(['status nope', 'evict', 'addr ls', 'token create --ttl soon', 'status --state here'])(
  'with --json, the failure of "%s" prints only a JSON error on standard output',
  async (args) => {
    const { code, out } = await hedgerow(`--json ${args}`);
    const failure = { code: expect.stringMatching(/^[a-z-]+$/), message: expect.any(String) };
    expect(JSON.parse(out)).toEqual(failure);
    expect(code).toBe(args === 'addr ls' ? 1 : 2);
  },
);

describe('the help text', () => {
  test('names all commands', async () => {
    const { code, out: page } = await hedgerow('--help');
    const out = page.slice(page.indexOf('Common commands:'));
    expect(code).toBe(0);
    const offered = out.split('\n').map((line) => /^ {2}([a-z][a-z-]+)/.exec(line)?.[1]);
    const names = [
      'up status doctor token forget down',
      'pool addr names map',
      'member leave rejoin key authority',
      'import migration',
      'events confirm-disk run-dir checkpoint dispute',
      'init join install uninstall',
      'agent dns docker podman-restart kubernetes controller',
      'help',
    ];
    expect(offered.filter(Boolean)).toEqual(names.join(' ').split(' '));
    // Each group has its own heading.
    const firsts = Array.from(out.matchAll(/^[A-Z].*:\n {2}([a-z]+)/gm), ([, name]) => name);
    expect(firsts).toEqual(names.map((group) => group.split(' ')[0]));
  });

  test('opens with examples, then the common commands or flags, and ends with tuning', async () => {
    const headings = async (args: string) =>
      (await hedgerow(args)).out.match(/^\S.*(?=:$)/gm) ?? [];
    expect((await headings('--help')).slice(0, 2)).toEqual(['Examples', 'Common commands']);
    const ofUp = await headings('up --help');
    expect([ofUp[0], ofUp[1], ofUp.at(-1)]).toEqual(['Examples', 'Options', 'Tuning']);
    const common = (await hedgerow('up --help')).out.split('\nOptions:')[1]?.split('\n\n')[0];
    expect(common?.match(/^ {2}--/gm)?.length).toBeLessThanOrEqual(10);
  });

  test.each([
    ['pool add', ['block=LEN', 'gateway=ADDRESS|none', 'reserve-blocks=N']],
    ['pool set', ['gateway=ADDRESS|none', 'reserve-blocks=N']],
  ])('of %s has a line for each property', async (command, terms) => {
    const { out } = await hedgerow(`${command} --help`);
    const listed = out.match(/(?<=^ {2})[a-z-]+=\S+(?= {2,}\w)/gm) ?? [];
    expect(listed).toEqual(expect.arrayContaining(terms));
    expect([listed[0], listed.at(-1)]).toEqual([terms[0], terms.at(-1)]);
  });

  test('is the same by `help` and by `--help`, with defaults', async () => {
    const asked = await hedgerow('help token create');
    expect(asked).toEqual(await hedgerow('token create --help'));
    expect(asked.out).toMatch(/--ttl <time>.*default.*24h/s);
    expect((await hedgerow('help agent')).out).toMatch(/--heartbeat <time>.*default:\s+1m/s);
  });
});
