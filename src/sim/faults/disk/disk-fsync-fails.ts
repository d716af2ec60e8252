import { defineFault } from "../define-fault.ts";
import { STOPS_PROGRAMS } from "./disks.ts";

export const diskFsyncFails = defineFault({
  kind: "disk-fsync-fails",
  family: "disks",
  about:
    "Makes new syncs of files and directories fail (EIO). A random part of the unsynced pages of 4 KB becomes durable. The others can be read, but as on ext4 no later sync writes them unless they are changed again, and a power loss takes their new bytes. Each open file receives the error once, so a repeated fsync succeeds without the data. On the port `Disk`, the process cannot sync the file until it has rewritten all of it. New file names do become durable with a later sync.",
  touches: "A failed disk operation.",
  examples: [
    "{ kind: disk-fsync-fails, node: n2, at: 10s, for: 2s }",
    "{ kind: restart, node: n2, how: start, at: 15s }",
  ],
  mayLeaveDown: true,
  start: ({ id: fault, cluster, nodes, touch, stream }) =>
    nodes.map((id) => cluster.node(id).disk.addEffect({ fault, touch, failingSyncs: stream(id) })),
  begins: ({ who }) => `Syncs of the disk of ${who} begin to fail.`,
  ends: ({ who }) => `Syncs of the disk of ${who} succeed again.`,
  draws: { onlyNamed: STOPS_PROGRAMS },
});
