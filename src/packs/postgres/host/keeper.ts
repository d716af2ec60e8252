import { spawn } from "node:child_process";
import { closeSync } from "node:fs";
import { join } from "node:path";
import { onRealMachine } from "../../../sim/real-processes.ts";
import { listFixedSettings } from "../settings.ts";
import { Channel, type Order } from "./channel.ts";
import { DataDirectory } from "../../host/data-directory.ts";
import { PRELOAD, type Installation } from "./installation.ts";
import { createFifos, openEnd } from "../../host/fifos.ts";
import { createServerFolder } from "../../host/server-user.ts";

export const POSTMASTER_PID = 100;

const idle = new WeakMap<Installation, Keeper[]>();

/**
 * A temporary folder with a data directory, and the process that forks its postmasters. Both serve many runs. When this process
 * ends, in whatever way, the keeper reads the end of its FIFO, kills the server and removes the folder.
 */
export class Keeper {
  readonly data: DataDirectory;
  readonly #installation: Installation;
  readonly #folder: string;
  readonly #channel: Channel;
  /** False while it owes an answer, as after a time limit that stopped this thread, and once it has ended. */
  #isSound = true;

  private constructor(installation: Installation) {
    const { bin, library, user, version } = (this.#installation = installation);
    const folder = (this.#folder = createServerFolder("postgres", user));
    this.data = new DataDirectory(join(folder, "data"), user);
    const base = join(folder, "keeper");
    createFifos([`${base}.down`, `${base}.up`]);
    const ends = [openEnd(`${base}.down`, "r"), openEnd(`${base}.up`, "w")];
    this.#channel = new Channel(base);
    // The command line wins over postgresql.conf and ALTER SYSTEM.
    const settings = Object.entries(listFixedSettings(version)).map(([name, value]) => `--${name}=${value}`);
    spawn(join(bin, "postgres"), ["-D", this.data.path, ...settings], {
      ...user,
      cwd: folder,
      // Ctrl-C must not reach it.
      detached: true,
      env: { ...PRELOAD, FAULTLINE_LOCKSTEP: folder },
      stdio: ["ignore", "ignore", "ignore", ...ends, library],
    }).unref();
    for (const end of ends) closeSync(end);
  }

  /** Takes an idle keeper, or starts one. */
  static lease(installation: Installation): Keeper {
    return idle.get(installation)?.pop() ?? new Keeper(installation);
  }

  /** Ends a lease, after {@link killAll}. */
  release(): void {
    if (this.#isSound) idle.set(this.#installation, [...(idle.get(this.#installation) ?? []), this]);
    else this.#channel.close();
  }

  /** Forks a postmaster, which waits for its first turn. @returns its channel. */
  boot(): Channel {
    this.#order({ order: "boot" });
    if (!this.#isSound) failLostProcess();
    return this.openChannel(POSTMASTER_PID);
  }

  /** Opens the channel of a process that has just been forked. */
  openChannel(pid: number): Channel {
    return new Channel(join(this.#folder, `${pid}`));
  }

  /** SIGKILL for the whole server. Its files stay, and its memory with the WAL buffers is lost. */
  killAll(): void {
    if (this.#isSound) this.#order({ order: "kill-all" });
  }

  #order(order: Order): void {
    const turn = { nextPid: POSTMASTER_PID, signals: 0, monotonicUs: 0, wallUs: 0, room: 0, seed: undefined };
    this.#isSound = false;
    this.#isSound = this.#channel.giveTurn(order, turn, () => undefined);
  }
}

/** Ends the run without a verdict, because a process has ended that nothing in the simulation ended. */
export function failLostProcess(): never {
  return onRealMachine(() => {
    throw new Error(
      "A real process of PostgreSQL was killed or has crashed, which no fault asked for. Check the machine's memory, and run again.",
    );
  });
}
