/** Parses the kernel's neighbour table. Entries without a MAC address (FAILED, INCOMPLETE) name no machine, and are left out. */
import { type Address, formatAddress, parseAddress } from '@hedgerow/core/address';

/** An address on one interface of this host. */
export interface Target {
  /** Canonical. */
  readonly text: string;
  readonly address: Address;
  readonly device: string;
}

/** One entry with a MAC address. */
export interface Entry extends Target {
  readonly mac: string;
  /** `reachable`: the machine answered. `static`: an administrator wrote the entry. `cached`: it may be out of date. */
  readonly state: 'reachable' | 'cached' | 'static';
}

/** Flags in /proc/net/arp: ATF_COM, and ATF_COM with ATF_PERM. The file does not say which entries are reachable. */
const arpStates: Readonly<Record<string, Entry['state']>> = { '0x2': 'cached', '0x6': 'static' };

const ipStates: Readonly<Record<string, Entry['state']>> = {
  REACHABLE: 'reachable',
  STALE: 'cached',
  DELAY: 'cached',
  PROBE: 'cached',
  PERMANENT: 'static',
};

/** Parses /proc/net/arp. */
export function parseArp(text: string): readonly Entry[] {
  return text.split('\n').flatMap((line) => {
    const [address, , flags = '', mac, , device] = line.split(/\s+/);
    return entryOf(address, device, mac, arpStates[flags]);
  });
}

interface Row {
  readonly dst?: string;
  readonly dev?: string;
  readonly lladdr?: string;
  readonly state?: readonly string[];
}

/** Parses the output of `ip -json neighbour show`. Throws if it is not JSON. */
export function parseNeighbours(json: string): readonly Entry[] {
  const rows: readonly Row[] = json.trim() === '' ? [] : JSON.parse(json);
  return rows.flatMap(({ dst, dev, lladdr, state }) =>
    entryOf(dst, dev, lladdr, ipStates[state?.[0] ?? '']),
  );
}

function entryOf(
  text = '',
  device = '',
  mac = '',
  state: Entry['state'] | undefined = undefined,
): readonly Entry[] {
  if (state === undefined || mac === '') return [];
  const address = parseAddress(text);
  return address.ok ? [{ ...targetOf(address.value, device), mac, state }] : [];
}

/** The address on this interface. */
export function targetOf(address: Address, device: string): Target {
  return { text: formatAddress(address), address, device };
}

/** Identifies an entry: the same address can have one on each interface. */
export function keyOf({ text, device }: Target): string {
  return `${text} ${device}`;
}
