import { describe, expect, test } from 'vitest';
import {
  createRouteTable,
  parseRoutes,
  type Route,
  type RouteChange,
} from '../../support/routeTable.ts';
import { routeChanges } from './routes.ts';

const a: Route = { prefix: '10.0.0.0/24', via: '192.0.2.1' };
const b: Route = { prefix: '10.0.1.0/24', via: '192.0.2.2' };

describe('routeChanges', () => {
  test('returns nothing if all desired routes exist', () => {
    expect(routeChanges([a, b], [b, a])).toEqual([]);
  });
  test('adds before it deletes, and replaces a route whose next hop changed', () => {
    const moved = { ...b, via: '192.0.2.9' };
    const gone: Route = { prefix: '10.0.2.0/24', via: '192.0.2.3' };
    expect(routeChanges([gone, b], [a, moved])).toEqual([
      { action: 'add', route: a },
      { action: 'replace', route: moved },
      { action: 'delete', route: gone },
    ]);
  });
});

describe("the kernel's route table", () => {
  test('writes one batch and reads which lines were refused', async () => {
    const inputs: string[] = [];
    const table = createRouteTable(async (args, input) => {
      expect(args).toEqual(['-force', '-batch', '-']);
      inputs.push(input);
      const stderr =
        'Error: Nexthop has invalid gateway.\nCommand failed -:1\n' +
        'RTNETLINK answers: File exists\nCommand failed -:3\n';
      return { stdout: '', stderr, status: 1 };
    });
    const changes: readonly RouteChange[] = [
      { action: 'add', route: a },
      { action: 'replace', route: b },
      { action: 'add', route: { prefix: 'fd00::/64', via: '2001:db8::1' } },
      { action: 'delete', route: a },
    ];
    expect(await table.apply(changes)).toEqual([
      { change: changes[0], reason: 'Nexthop has invalid gateway.' },
      { change: changes[2], reason: 'File exists' },
    ]);
    expect(inputs).toEqual([
      'route add 10.0.0.0/24 via 192.0.2.1 proto 104\n' +
        'route replace 10.0.1.0/24 via 192.0.2.2 proto 104\n' +
        'route add fd00::/64 via 2001:db8::1 proto 104\n' +
        'route del 10.0.0.0/24 via 192.0.2.1 proto 104\n',
    ]);
  });

  test('reads host routes and an empty table', () => {
    const json =
      '[{"dst":"10.0.0.1","gateway":"192.0.2.1","metric":4710},{"dst":"10.1.0.0/16","dev":"eth0"}]';
    expect(parseRoutes(json, 32)).toEqual([
      { prefix: '10.0.0.1/32', via: '192.0.2.1' },
      { prefix: '10.1.0.0/16', via: '' },
    ]);
    expect(parseRoutes('', 128)).toEqual([]);
  });

  test('throws if ip fails without naming a line of the batch', async () => {
    const table = createRouteTable(async () => ({ stdout: '', stderr: 'bad', status: 255 }));
    await expect(table.apply([{ action: 'add', route: a }])).rejects.toThrow('bad');
  });
});
