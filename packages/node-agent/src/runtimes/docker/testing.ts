// Docker as the driver sees it, for tests: the calls of dockerd 20.10 as they were recorded, and its API with one network.
import { createServer, request } from 'node:http';

/** What the driver answers to a call. */
export type Answer = Readonly<Record<string, string | undefined>>;

/** Calls the driver on this socket: `RequestPool`, `RequestAddress`. */
export function callDriver(socketPath: string, name: string, body?: object): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const path = name.includes('.') ? `/${name}` : `/IpamDriver.${name}`;
    const call = request({ socketPath, path, method: 'POST' }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk;
      });
      response.on('end', () => resolve(JSON.parse(text)));
    });
    call.on('error', reject);
    call.end(body === undefined ? '' : `${JSON.stringify(body)}\n`);
  });
}

/** Bodies as dockerd writes them. */
export const requestBodies = {
  pool: (Pool: string, SubPool = ''): object => {
    return { AddressSpace: 'docker', Pool, SubPool, Options: {}, V6: Pool.includes(':') };
  },
  gateway: (PoolID: string, Address = ''): object => {
    return { PoolID, Address, Options: { RequestAddressType: 'com.docker.network.gateway' } };
  },
  auxiliary: (PoolID: string, Address: string): object => ({ PoolID, Address, Options: null }),
  container: (PoolID: string, mac: string, Address = ''): object => {
    return { PoolID, Address, Options: { 'com.docker.network.endpoint.macaddress': mac } };
  },
  /** A request with the container's name, as Docker 29 and later send according to their source code. */
  named: (PoolID: string, mac: string, name: string): object => {
    const endpoint = 'com.docker.network.endpoint';
    const Options = { [`${endpoint}.macaddress`]: mac, [`${endpoint}.name`]: name };
    return { PoolID, Address: '', Options };
  },
  release: (PoolID: string, Address: string): object => ({ PoolID, Address }),
};

/** Docker's API, with one network. */
export interface FakeEngine {
  /** The addresses of the network's endpoints, with prefix lengths. */
  addresses: readonly string[];
  /** The addresses that the network reserves with `--aux-address`. */
  auxiliary: readonly string[];
  /** How many requests for the network the fake API has received. */
  readonly pollCount: number;
  close(): void;
}

/** Answers on this socket as dockerd 20.10 does, as far as the driver reads it. */
export async function startEngine(path: string): Promise<FakeEngine> {
  let pollCount = 0;
  const engine: FakeEngine = {
    addresses: [],
    auxiliary: [],
    get pollCount() {
      return pollCount;
    },
    close() {
      server.closeAllConnections();
      server.close();
    },
  };
  const network = () => {
    const auxiliaryEntries = engine.auxiliary.map((address, at) => [`host${at}`, address]);
    const AuxiliaryAddresses = Object.fromEntries(auxiliaryEntries);
    const endpoints = engine.addresses.map((address, at) => {
      const [IPv4Address, IPv6Address] = address.includes(':') ? ['', address] : [address, ''];
      return [`c${at}`, { Name: `web${at}`, IPv4Address, IPv6Address }];
    });
    const IPAM = { Driver: 'hedgerow', Config: [{ Subnet: '10.8.0.0/28', AuxiliaryAddresses }] };
    return { Id: 'e9', Name: 'lan', IPAM, Containers: Object.fromEntries(endpoints) };
  };
  const server = createServer(({ url }, response) => {
    const list = [{ ...network(), Containers: {} }, { Id: 'gone' }, { Id: 'none', IPAM: {} }];
    if (url === '/networks/e9') pollCount += 1;
    const found = { '/networks': list, '/networks/e9': network(), '/networks/none': {} }[url ?? ''];
    response.writeHead(found === undefined ? 404 : 200).end(JSON.stringify(found ?? {}));
  });
  await new Promise<void>((resolve) => server.listen(path, resolve));
  return engine;
}
