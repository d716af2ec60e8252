// Real programs in a simulation. Each runs only during the *turns* that the simulator gives it, and is paused between them.
//
// An example. A node has `command: [etcd]`:
//
// 1. `../native-build.ts` compiles the C that makes a program take turns, and `../cache.ts` keeps the build for later commands.
// 2. A *fork server* starts in a temporary folder. It is a paused process that forks the program for each boot, and serves many runs.
// 3. For each turn, the simulator sends *requests* through a FIFO: the time, and the bytes that have arrived. The program runs until
//    all its threads wait. The *replies* say what it sent, synced and printed, and when it wants to run again (`channel.ts`).
// 4. When the FIFO closes, even because Faultline was killed, the fork server kills the program and removes the folder.
//
// `../command` runs any Linux program in that way, and `../image` gives it the root folder of a container image. `../threaded` runs
// the named servers with threads, such as `program: mysql`, which `../installation.ts` finds on this machine. The PostgreSQL pack has
// a protocol of its own on the same base. `../disk` lets the faults of the disk act on the real files of them all.
import { spawn } from "node:child_process";
import { closeSync } from "node:fs";
import { createFifos, openEnd } from "./fifos.ts";
import type { ServerUser } from "../server-user.ts";

export interface ForkServerLaunch<Channel> {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly user: ServerUser;
  /** The real folder in which it starts. */
  readonly folder: string;
  /** The paths of two new FIFOs, which it receives as the descriptors 3 and 4. */
  readonly fifos: { readonly requests: string; readonly replies: string };
  /** Its descriptors 0 to 2, and those from 5 on. The caller closes them. */
  readonly standard: readonly [Descriptor, Descriptor, Descriptor];
  readonly inherited: readonly number[];
  /** Opens the simulator's ends of the FIFOs. */
  openChannel(): Channel;
}

type Descriptor = number | "ignore";

/**
 * When its channel is closed, also by the end of this process, a fork server kills its servers and removes their folder. The library in the
 * server defines the requests, so each library has a subclass.
 */
export abstract class ForkServer<Channel extends { close(): void }> {
  readonly #channel: Channel;
  #isAlive = true;
  #isClosed = false;

  protected constructor(launch: ForkServerLaunch<Channel>) {
    const { file, args, env, user, folder, fifos, standard, inherited } = launch;
    createFifos([fifos.requests, fifos.replies]);
    const ends = [openEnd(fifos.requests, "r"), openEnd(fifos.replies, "w")];
    this.#channel = launch.openChannel();
    // Detached, because Ctrl-C must not reach it. A failed start shows as the end of the channel.
    spawn(file, args, { ...user, cwd: folder, detached: true, env, stdio: [...standard, ...ends, ...inherited] })
      .on("error", () => undefined)
      .unref();
    for (const end of ends) closeSync(end);
  }

  /** False while it owes an answer, as after a time limit that stopped this thread, and once it has ended. */
  get isAlive(): boolean {
    return this.#isAlive;
  }

  close(): void {
    if (!this.#isClosed) this.#channel.close();
    this.#isClosed = true;
  }

  /** @param exchange  Sends requests and awaits their answer. It returns false if the process has ended. */
  protected converse(exchange: (channel: Channel) => boolean): void {
    this.#isAlive = false;
    this.#isAlive = exchange(this.#channel);
  }
}

/** Ends the run without a verdict, because a process has ended that nothing in the simulation ended. */
export function createLostProcessError(title: string): Error {
  return new Error(
    `A real process of ${title} was killed or has crashed, which no fault asked for. Check the machine's memory, and run again.`,
  );
}
