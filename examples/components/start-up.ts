import { mkdirSync, writeFileSync } from "node:fs";
import { checkLiteFSAtStart, EnvironmentNodeIdResolver } from "faultline/components/settings";
import { fsMount } from "faultline/live";

const mount = `${process.cwd()}/data/litefs`;
mkdirSync(mount, { recursive: true });
writeFileSync(`${mount}/.primary`, "node-1"); // LiteFS writes this on a replica of node-1.
checkLiteFSAtStart({
  settings: {
    MOUNT_PATH: mount,
    MARKER_SEMANTICS: "litefs",
    LEADER_ELECTION: "raft",
    RAFT_SELF_ADDR: "node-0:4321",
    RAFT_PEERS: ["node-1:4321", "node-2:4321"],
  },
  mount: fsMount,
  nodeId: new EnvironmentNodeIdResolver({ LITEFS_NODE_ID: "node-0" }),
  log: (level, message) => console.log(level, message),
});

// Output:
// info This node is a replica of node-1.
