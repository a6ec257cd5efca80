/** The modes of `routes`, and the limits of their options. */

/** The values of `routes`. */
export const routeModes = ['none', 'host-gw', 'vxlan', 'export'] as const;

/** The default of `tunnelPort`. */
export const defaultTunnelPort = 4710;

/** The default of `exportTable`. */
export const defaultExportTable = 104;

/** Least and greatest values. IPv6 needs an MTU of 1280, and tables 253 to 255 are the kernel's. */
export const routingLimits = {
  tunnelPort: [1, 65_535],
  tunnelMtu: [1280, 65_000],
  exportTable: [1, 252],
} as const;
