import type { NodeEnv, NodeId, Program } from "../../system/ports/node.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { StandIns } from "../node/patches/calls.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Rng } from "../kernel/rng.ts";
import type { ServiceBook } from "./sim-machine.ts";
import type { Carrier } from "./sim-transport.ts";

/** One machine of a cluster and what it runs. */
export interface NodeSpec {
  readonly id: NodeId;
  readonly role: "node" | "client";
  readonly program: Program<unknown>;
  readonly config: unknown;
  readonly peers: readonly NodeId[];
  readonly clock?: { readonly offsetUs?: number; readonly ppm?: number };
}

/** An error that left a program and took its process down. */
export interface ProgramError {
  readonly node: NodeId;
  readonly time: Micros;
  readonly error: Error;
  /** True for an unhandled rejection. */
  readonly isRejection: boolean;
  /** The record whose handling broke it; −1 for none. */
  readonly record: RecordId;
  /** The record of the process's end. */
  readonly ended: RecordId;
}

/** Objects shared by all nodes of a cluster. */
export interface NodeWorld {
  readonly kernel: Kernel;
  readonly rng: Rng;
  readonly network: Carrier;
  /** The kernel's handler of all timers, of one item of a backlog (`a` = node), and of work (`b` = its cause, payload = the work). */
  readonly timerHandler: number;
  readonly backlogHandler: number;
  readonly workHandler: number;
  readonly errors: ProgramError[];
  /** Services that every machine has. */
  readonly services: ServiceBook;
  /** Makes what a process gets in place of ambient calls. */
  readonly standIns?: ((env: NodeEnv) => StandIns) | undefined;
}
