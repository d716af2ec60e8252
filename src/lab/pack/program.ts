import { z } from "zod";
import type { StartChanges, Word } from "../../ports/exec.ts";
import type { NodeId, Program, RunningProgram } from "../../ports/node.ts";
import type { RefusedFaults } from "../scenario/check-refusals.ts";
import type { KnownStates } from "../scenario/check-states.ts";
import type { ListServers } from "../scenario/default-servers.ts";
import type { NodeGroup } from "../scenario/nodes.ts";
import type { HealthCheck } from "../scenario/ready-schema.ts";
import type { PathSetting } from "../scenario/run-files.ts";
import type { Store } from "./store.ts";

/** Any program. It checks its configuration itself, or the schema registered with it does. */
export type AnyProgram = Program<never>;

/** A program of a pack, as scenarios know it. */
export interface ProgramDefinition {
  readonly name: string;
  /** Its settings as it receives them, times in integer ms. Scenarios write `lease: 225ms` for `leaseMs: 225`. Default: any. */
  readonly config?: z.ZodType;
  /** Its settings reach it as written: `takes: 80ms` does not become `takesMs: 80`. */
  readonly isRaw?: boolean;
  /** It serves the other nodes, as Redis does, and is no member of a cluster with a leader. */
  readonly isServer?: boolean;
  /** It is ready when it listens on a port. Default: at its start. */
  readonly isReadyOnListen?: boolean;
  /** The states that it records, for `expect` and `sometimes`. Default: any. */
  readonly states?: KnownStates;
  /** Records that it writes in every run, like the `needs` of the rules that apply to it. */
  readonly records?: readonly string[];
  /**
   * The components of Faultline that it is built from, such as `raft`. Their rules then judge it while it runs, with the settings that the
   * components announce, or else with those of its `config`. Default: the rules learn of the components from their announcements too.
   */
  readonly components?: readonly string[];
  /** @internal True if it runs as a real process, which cannot be suspended. */
  readonly isRealProcess?: boolean;
  /** Kinds of faults that cannot act on it. A scenario that aims one at it is invalid, and plans leave such a fault out. */
  readonly refuses?: RefusedFaults;
  /**
   * The effect of an end of its process, by its settings as written. Generated faults end no store that `forgets` what it
   * acknowledged, and no program that stands for something outside the system. One that `saves-at-stop` is ended only by the
   * SIGTERM of an incident. Default `recovers`.
   */
  readonly atEnd?: (
    config: Readonly<Record<string, unknown>>,
  ) => "recovers" | "saves-at-stop" | "forgets" | "is-outside";
  /**
   * Of a server whose group elects a primary: the time in which the others replace one that is cut off, by its settings as written, ms.
   * A search then cuts a member from its group for that long, while clients still reach it.
   */
  readonly findFailoverMs?: (config: Readonly<Record<string, unknown>>) => number;
  /** Returns a note for every run in which a group has these nodes, if users may expect something else of such a group. */
  readonly describeGroup?: (nodes: readonly string[]) => string | undefined;
  /**
   * @internal Lets it run live, if `packs/live-agent.ts` lists it. It `refuses` these settings there. One that never `keepsFiles` can lose
   * its power without root.
   */
  readonly live?: { readonly refuses?: readonly string[]; readonly keepsFiles?: false };
  /** @internal The servers that it calls unless its settings name others. */
  readonly listServers?: ListServers;
  /** Settings that name files, relative to the scenario file. */
  readonly paths?: PathSetting;
  /** Returns the data of a running server, for `serializable` and `atomic`. It receives what the program's `start` returned. */
  readonly openStore?: (running: RunningProgram) => Store;
  /** Returns name and version of the installed software that it runs with these settings, such as a database server. */
  readonly findSoftware?: (config: unknown, command?: CommandSpec) => Promise<string>;
  /** Returns the name of the signal that asks a group to stop, if its settings or its image name one. */
  readonly findStopSignal?: (command: CommandSpec & { readonly config: unknown }) => Promise<string | undefined>;
  /** Returns the command by which the software of a group shows that it is ready, if it has one. */
  readonly findHealthCheck?: (command: CommandSpec) => Promise<HealthCheck | undefined>;
  /**
   * Loads the code of the program, for each group and run.
   *
   * @throws {ScenarioError} if it cannot run on this machine, or with these settings.
   */
  readonly load: (context: LoadContext) => Promise<AnyProgram>;
}

export interface LoadContext {
  /** The group's settings, as `start` receives them. */
  readonly config: unknown;
  /** The group's entry, if it has the key `command`. */
  readonly command?: CommandSpec | undefined;
  /** The nodes of the group, in order. */
  readonly nodes: readonly NodeId[];
  /** Wall time at the start of the run, ms since the Unix epoch. */
  readonly epochMs: number;
  /** CPU time limit of one event, ms. */
  readonly cpuLimitMs: number;
  /** Returns the entry of `nodes` that a host name means, for a program that is set up from the settings of another. */
  readonly findGroup: (name: string) => OtherGroup | undefined;
  /** The same object for all groups of a run. It is a key for state that they share. */
  readonly run?: object;
  /** True if a real process will take the place of the program. */
  readonly isLive?: boolean;
  /** Reports a file that the run depends on. */
  readonly onFile: (path: string, sha256: string) => void;
}

export type CommandSpec = Pick<
  NodeGroup,
  "image" | "entrypoint" | "user" | "cwd" | "command" | "env" | "envFile" | "files" | "observe" | "postStart"
> &
  Pick<StartChanges, "members"> & {
    /** Arguments after those of the entry, or after those of its image. */
    readonly addedArgs?: readonly Word[];
    /** The commands that an operator may run on its nodes, and the changes with which it may start them. */
    readonly tools?: readonly (readonly Word[])[];
    readonly variants?: readonly StartChanges[];
  };

export interface OtherGroup {
  readonly program: string;
  readonly nodes: readonly NodeId[];
  /** Its settings as written. */
  readonly config: unknown;
}

const DAY_MS = 86_400_000;

export const ms = (least = 1): z.ZodInt =>
  z
    .int()
    .min(least)
    .max(366 * DAY_MS);
export const count = (least = 1): z.ZodInt => z.int().min(least);
/** The id of a node that runs another program. */
export const server = z.string().meta({ names: "other" });
/** The id of a node that runs the same program. */
export const peer = z.string().meta({ names: "peer" });
/** Settings of a program that has none. */
export const noConfig = z.strictObject({});

/** The members of a union as a list. The compiler rejects a list that lacks one. */
export function allOf<Value extends string>(values: Readonly<Record<Value, true>>): readonly string[] {
  return Object.keys(values);
}

export const YES_NO: readonly string[] = ["yes", "no"];
