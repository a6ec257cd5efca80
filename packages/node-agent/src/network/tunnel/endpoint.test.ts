import { expect, test } from 'vitest';
import { desiredState } from '../desiredState.ts';
import { testInputs } from '../testKernel.ts';
import { announcedEndpoints } from './endpoint.ts';

const [uplink, other] = ['192.0.2.1', '100.64.0.1'];
const advertise = [`/ip4/${other}/tcp/4710`];

test.each([
  ['a local address alone', advertise, [uplink, other], [], [other]],
  ['that address while its interface is down', advertise, [uplink], [other], [other]],
  ['the outer address of a NAT first', advertise, [uplink], [uplink], [other, uplink]],
  ['no loopback address', ['/ip4/127.0.0.1/tcp/1', '/ip6/::1/tcp/1'], [uplink], [], [uplink]],
  ['no host name', ['/dns4/alder.example/tcp/4710'], [uplink], [], [uplink]],
])(
  'from its advertise option, a node announces as tunnel endpoints %s',
  (_name, given, hosts, previous, expected) => {
    expect(announcedEndpoints(given, hosts, previous)).toEqual(expected);
  },
);

test.each([
  [{}, ['2001:db8::1'], 6, undefined],
  [{}, ['2001:db8::1', uplink], 4, undefined],
  [{ advertise: ['/ip6/fd08:0::1/tcp/4710'] }, [uplink], 6, 'fd08::1'],
  [{ advertise, nodeAddresses: [uplink] }, [uplink, other], 4, uplink],
])(
  'with the options %j and the host addresses %j, the tunnel uses IPv%i and the source address %s',
  (given, hostAddresses, family, source) => {
    const inputs = testInputs({ options: { routes: 'vxlan', ...given }, hostAddresses });
    expect(desiredState(inputs).tunnel?.device).toMatchObject({ family, source });
  },
);
