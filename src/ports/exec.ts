/** A text with placeholders, or one that is repeated for the other nodes of the group, or for all its members. */
export type Word =
  | string
  | { readonly eachPeer: string }
  /** With `split`, each member gets an argument of its own. Otherwise commas separate them. */
  | { readonly eachMember: string; readonly split?: boolean | undefined };

/** Changes to the way in which a program starts. */
export interface StartChanges {
  /** Replaces the container image of a node that has one. Its own files stay. */
  readonly image?: string | undefined;
  /** Replaces the program and its arguments. */
  readonly command?: readonly Word[] | undefined;
  /** Arguments that are added at the end. */
  readonly args?: readonly Word[] | undefined;
  /** Variables that are added or replaced. */
  readonly env?: Readonly<Record<string, Word>> | undefined;
  /** The nodes that `eachMember` and `{members}` stand for. Default: its whole group. */
  readonly members?: readonly string[] | undefined;
}

/** The wishes of an operator for one start of a program that has {@link MachineAccess}. */
export interface BootOptions extends Pick<StartChanges, "members"> {
  /** True if only the machine boots, and the program waits for {@link MachineAccess.release}. */
  readonly isHeld?: boolean;
}

/** A further process on a node. It has the files, the network, the clocks and the variables of the node's program. */
export interface ExecRequest extends Pick<StartChanges, "env" | "members"> {
  readonly command: readonly Word[];
  /** With an image: USER or USER:GROUP, and an absolute path. Default: those with which the program starts. */
  readonly user?: string | undefined;
  readonly cwd?: string | undefined;
  /** True if the words have no placeholders, and name no files beside the scenario. */
  readonly isLiteral?: boolean;
  /** Receives its output and that of its children, with one character for each byte. */
  onOutput(stream: "stdout" | "stderr", bytes: string): void;
  /** Receives its exit code, which is 128 and more after a signal. It is not called if the node's program ends first. */
  onExit(code: number): void;
  /** Called whenever it waits for {@link Exec.write}. Without this function its input is empty. */
  onRead?(): void;
}

export interface Exec {
  /** Sends a signal to the process and its children. */
  signal(signal: number): void;
  /** Gives it input, with one character for each byte. An empty text ends one read, as Ctrl-D does. */
  write(bytes: string): void;
}

/** Access to the machine of a running program, which only a real Linux program has. Call it as code of that node. */
export interface MachineAccess {
  /** True if the program has never started on this disk. */
  readonly isDiskNew: boolean;
  /** The process id of the program. */
  readonly mainPid: number;
  exec(request: ExecRequest): Exec;
  /** Sends a signal to the program. */
  signal(signal: number): void;
  /** Lets a program begin that was started with `isHeld`. */
  release(changes: StartChanges): void;
}
