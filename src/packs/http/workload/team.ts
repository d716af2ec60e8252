// The state that the clients of one workload share in a run, outside their machines.
import type { NodeEnv } from "../../../ports/node.ts";
import { requireMachine } from "../wire.ts";
import type { RoundGuard } from "./round-guard.ts";
import type { Prepared } from "./session.ts";
import type { Lockstep } from "./collisions.ts";
import type { Standstill } from "./standstill.ts";

export interface Team {
  /** Absent until the steps of `setup` have ended. */
  setup?: Prepared | "failed";
  /** With `collide`. */
  lockstep?: Lockstep;
  /** For steps that read and write a register. */
  guard?: RoundGuard;
  /** True once a fault has made the clients rest. Their rate then says nothing about their number. */
  hadLull?: true;
  standstill?: Standstill;
  /** Sums over the clients that have ended. */
  readonly ended: { clients: number; rounds: number; missedRounds: number; busyMs: number; unsentRounds: number };
}

const TEAMS = new WeakMap<object, Map<string, Team>>();

/** @param firstClient  Name of the workload's first client. */
export function findTeam(env: NodeEnv, firstClient: string): Team {
  const cluster = requireMachine(env).names;
  const teams = TEAMS.get(cluster) ?? new Map<string, Team>();
  const team = teams.get(firstClient) ?? {
    ended: { clients: 0, rounds: 0, missedRounds: 0, busyMs: 0, unsentRounds: 0 },
  };
  TEAMS.set(cluster, teams.set(firstClient, team));
  return team;
}
