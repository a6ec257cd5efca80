/** Defines the values, defaults and limits of the agent's routing options. */

/** The values of the agent's option `routes`, which selects how container traffic reaches other nodes. */
export const routeModes = ['none', 'host-gw', 'vxlan', 'wireguard', 'export'] as const;

/** The default of `tunnelPort`. */
export const defaultTunnelPort = 4710;

/** The default of `exportTable`. */
export const defaultExportTable = 104;

/** The minimum and maximum of each option. IPv6 needs an MTU of 1280, and the kernel reserves tables 253 to 255. */
export const routingLimits = {
  tunnelPort: [1, 65_535],
  tunnelMtu: [1280, 65_000],
  exportTable: [1, 252],
} as const;
