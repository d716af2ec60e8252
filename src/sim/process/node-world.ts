import type { Caches } from "../../ports/caches.ts";
import type { Word } from "../../ports/exec.ts";
import type { NodeEnv, NodeId, Program } from "../../ports/node.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { Shims } from "../node/patches/calls.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Rng } from "../kernel/rng.ts";
import type { ServiceRegistry } from "./sim-machine.ts";
import type { NetworkInterface } from "./sim-transport.ts";
import type { HostNames } from "../network/host-names.ts";
import type { FaultActivity } from "../../trace/fault-activity.ts";
import type { Aside } from "../../ports/machine.ts";
import type { AssertionLog } from "./assertion-log.ts";

/** Changes to a program that runs a file or a command. */
export interface Version {
  /** Path from the working directory. */
  readonly run?: string | undefined;
  readonly command?: readonly Word[] | undefined;
  /** For `run`: arguments to add. */
  readonly args?: readonly Word[] | undefined;
  readonly image?: string | undefined;
  readonly env?: Readonly<Record<string, Word>> | undefined;
}

/** A program that has other versions, because it runs a file or a command. */
export interface VersionedProgram extends Program {
  withVersion(version: Version): VersionedProgram;
}

/** One machine of a cluster and what it runs. */
export interface NodeSpec {
  readonly id: NodeId;
  readonly role: "node" | "client";
  readonly program: Program<unknown>;
  readonly config: unknown;
  readonly peers: readonly NodeId[];
  readonly clock?: { readonly offsetUs?: number; readonly ppm?: number };
  /** Time between SIGTERM and SIGKILL, unless a fault has its own. */
  readonly stopGrace?: Micros | undefined;
}

/** An uncaught error. */
export interface ProgramError {
  readonly node: NodeId;
  readonly time: Micros;
  readonly error: Error;
  /** The error as its record has it. */
  readonly text: string;
  /** True for an unhandled rejection. */
  readonly isRejection: boolean;
  /** The record that was being handled; −1 for none. */
  readonly record: RecordId;
  /** The record of the process's end, or the one about its handler; −1 until that is written. */
  ended: RecordId;
  /** True if a listener of the process took it. */
  readonly isHandled?: true;
}

/** Objects shared by all nodes of a cluster. */
export interface NodeWorld {
  readonly caches: Caches;
  readonly kernel: Kernel;
  readonly rng: Rng;
  readonly network: NetworkInterface;
  /** Kernel handlers of timers, of backlog items (`a` = node), and of callbacks (`b` = cause, payload = callback). */
  readonly timerHandler: number;
  readonly backlogHandler: number;
  readonly workHandler: number;
  readonly errors: ProgramError[];
  readonly hostNames: HostNames;
  readonly faults: FaultActivity;
  readonly assertions: AssertionLog;
  /** Called when a process listens on a port. */
  readonly onListen: (id: NodeId, port?: number) => void;
  readonly onAside: (id: NodeId, aside: Aside) => void;
  /** Services that every machine has. */
  readonly services: ServiceRegistry;
  /** The `realTls` of each node's program. */
  readonly realTls: ReadonlyMap<NodeId, Program["realTls"]>;
  /** Creates the shims of a process. */
  readonly shims?: ((env: NodeEnv) => Shims) | undefined;
}

/** Schedules simulator work, with the current cause. */
export function defer({ kernel, workHandler }: NodeWorld, work: (cause: RecordId) => void, delay: Micros = 0): void {
  kernel.schedule(kernel.now + delay, workHandler, 0, kernel.trace.cause, work);
}
