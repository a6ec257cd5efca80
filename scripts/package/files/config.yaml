# Options of Hedgerow on this node: see hedgerow-config(5). A flag or a variable such as HEDGEROW_LISTEN overrides
# this file. After a change: systemctl restart hedgerow

# state directory: node key, genesis and database (mode 0700) (default: /var/lib/hedgerow)
#state: dir

# run directory, shared with the CNI plugin (default: /run/hedgerow)
#run: dir

# debug, info, warn, error or silent (default: info)
#log-level: level

# a pool, as NAME=CIDR[,KEY=VALUE...] (repeatable); "hedgerow pool add --help" lists the keys
#pool: [spec]

# display name of the cluster (default: hedgerow)
#cluster: name

# the founding nodes and their initial space, as a YAML list of {member, prefixes: [{pool, prefix}]} (default: this node alone)
#founders: file

# expected number of nodes; warns if a pool is too small for them
#members: n

# an additional authority key, as printed by "hedgerow authority create" (repeatable)
#authority: [key]

# address to listen on for other nodes, as HOST:PORT or a multiaddr (repeatable) (default: /ip4/0.0.0.0/tcp/4710, /ip6/::/tcp/4710)
#listen: [multiaddr]

# address that other nodes connect to and tokens contain, as HOST:PORT or a multiaddr (repeatable) (default: every routable address of this host)
#advertise: [multiaddr]

# display name of this node (default: the host name)
#name: name

# failure domain of this node
#zone: zone

# address of this host that other nodes use as the next hop to its containers (repeatable) (default: with routes vxlan, the advertised address; otherwise detected from the interfaces)
#node-address: [address]

# address of a member to connect to if all known addresses are outdated, as HOST:PORT or a multiaddr (repeatable)
#peer: [multiaddr]

# how containers of other nodes are reached: none, host-gw (routes on one link), vxlan (an unencrypted tunnel across subnets), or export (a kernel table for a BGP daemon) (default: none)
#routes: mode

# with routes vxlan: the UDP port, the same on all nodes (default: 4710)
#tunnel-port: n

# with routes vxlan: the MTU of the tunnel device (default: the uplink's MTU less the headers)
#tunnel-mtu: n

# with routes export: the kernel table that lists the blocks of this node (default: 104)
#export-table: n

# on or off: exempt traffic between routed pools from masquerading; needs nft (default: leave the firewall alone)
#preserve-source: mode

# on or off: turn on IP forwarding, let routed pools through the firewall, and masquerade their outbound traffic; needs iptables (default: leave the firewall alone)
#forwarding: mode

# on or off: resolve containers as NAME.hedgerow.internal; needs iptables and dnsmasq (default: off)
#dns: mode

# on or off: release addresses whose network namespace no longer exists (default: on)
#leak-collection: mode

# on or off: before a block on a host network opens, look for other machines on its addresses with ARP or NDP (default: off)
#probe-addresses: mode

# on or off: before a hold-down ends, probe the forgotten member's addresses, and extend it for blocks that answer (default: on)
#hold-down-probe: mode

# serve /healthz, /readyz and /metrics on this address, or off
#http: host:port

# serve the live map on this address (such as 127.0.0.1:4711), or off; the agent logs its secret URL
#ui: host:port

# open another block when fewer addresses of a pool are free; overrides the pool property (default: 16)
#low-free: n

# close empty blocks when more addresses of a pool are free; overrides the pool property (default: 160)
#high-free: n

# spare blocks of each pool to keep in reserve; overrides the pool property (default: 1)
#reserve-blocks: n

# blocks of each pool to keep open and to use after a reboot without reaching any member, for half the hold-down unless they are pinned. "auto" keeps as many as the containers of this node have needed, and none of a small pool or with forget-after. Can duplicate addresses if this node is forgotten or cloned, or its disk is restored from before a leave or from before n was lowered (default: 0; "up" sets auto on a new host)
#offline-blocks: n

# on or off: pin the offline blocks, so that this node uses them with no time limit and whatever its clock says. If it is forgotten, they stay unused until "forget --now". Implies offline-blocks auto unless that is set. No effect with forget-after (default: off; "up" sets on for a new host)
#pin-blocks: mode

# if this node is forgotten, rejoin with the token in this file once its containers have stopped
#rejoin: file

# interval between heartbeats to the guardians of this node (default: 1m)
#heartbeat: time

# how long a node may be unreachable before other nodes reclaim its reserve (default: 1h)
#reclaim-delay: time

# stop allocating after this long without a quorum; on an operator node, also forget members that have been unreachable for this long, which is unsafe if they still run containers (default: off)
#forget-after: time

# how long the addresses of a forgotten node are not allocated again (default: 1d)
#hold-down: time

# another name for hold-down (default: 1d)
#rest: time

# a checkpoint is due at this many log entries plus one per member, and at least four per member; at most 1000000 (default: 1024)
#checkpoint-entries: n

# the shortest time between two checkpoints; at least 1s (default: 6h)
#checkpoint-interval: time
