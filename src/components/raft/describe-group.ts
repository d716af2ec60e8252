import type { Fields } from "../../ports/transport.ts";
import type { FoundingGroup } from "./group-config.ts";
import type { RaftConfig } from "./raft-config.ts";

interface Membership {
  readonly id: string;
  readonly peers: readonly string[];
  readonly group?: FoundingGroup;
}

/** The fields of the event `raft.start`. Lists are names separated by commas. */
export function describeGroup({ id, peers, group = {} }: Membership, config: RaftConfig): Fields {
  const { electionTimeoutMs, heartbeatMs, leaseMs } = config;
  const { voters, witnesses, learners, weights } = group;
  return {
    id,
    peers: peers.join(","),
    electionTimeoutMs,
    heartbeatMs,
    leaseMs,
    ...(voters && { voters: voters.join(",") }),
    ...(witnesses && { witnesses: witnesses.join(",") }),
    ...(learners && { learners: learners.join(",") }),
    ...(weights && { weights: JSON.stringify(weights) }),
  };
}
