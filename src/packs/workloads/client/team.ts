// The settings of a client, and the state that the clients of one workload share in a run, outside their machines.
import { assert } from "../../../ports/errors.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { Generator } from "../kind.ts";
import { Ownership } from "./ownership.ts";
import type { ClientConfig } from "../../../lab/pack/workload.ts";
import type { ClientModule } from "../../../sim/client-module.ts";
import type { Fields } from "../fields.ts";

export interface ModuleClientConfig extends Omit<ClientConfig, "fields"> {
  readonly fields: Fields;
  readonly module: ClientModule;
  /** Replaces `untilMs` in a search, which lowers it during the run. */
  readonly findUntilMs?: () => number;
}

export interface Team {
  /** Present once the first client has prepared the system. */
  generator?: Generator;
  /** True after a mistake in the client, or a start that never succeeded. */
  isStopped: boolean;
  /** True once a client has begun the final reads. */
  hasFinalReader: boolean;
  /** True once a read has returned anything but `undefined`. */
  hasReadResult: boolean;
  /** Nodes at which an operation has succeeded. The others may be no servers of this client at all. */
  readonly servers: Set<string>;
  /** Nodes that have answered an operation, even with an error. */
  readonly responders: Set<string>;
  /** Absent until a write has been answered. */
  lastWrite?: AnsweredWrite;
  readonly ownership: Ownership;
}

export interface AnsweredWrite {
  readonly node: string;
  /** Reads the clock of the client that got the answer. */
  readonly measureAgeMs: () => number;
  isFollowedByFailure: boolean;
}

const TEAMS = new WeakMap<object, Map<string, Team>>();

/** @param workload  A name that the clients of one workload share. */
export function findTeam({ machine }: NodeEnv, workload: string): Team {
  assert(machine !== undefined, "clients run on simulated machines");
  const teams = TEAMS.get(machine.names) ?? new Map<string, Team>();
  const team = teams.get(workload) ?? {
    isStopped: false,
    hasFinalReader: false,
    hasReadResult: false,
    servers: new Set(),
    responders: new Set(),
    ownership: new Ownership(),
  };
  TEAMS.set(machine.names, teams.set(workload, team));
  return team;
}
