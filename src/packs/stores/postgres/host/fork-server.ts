import { join } from "node:path";
import { onRealMachine } from "../../../../sim/real-processes.ts";
import { DataDirectory } from "../../../../hosts/data-directory.ts";
import { HostFiles } from "../../../../hosts/disk/host-files.ts";
import { createLostProcessError, ForkServer } from "../../../../hosts/process/fork-server.ts";
import { createServerFolder } from "../../../../hosts/server-user.ts";
import { listFixedSettings } from "../settings.ts";
import { Channel, type Order } from "./channel.ts";
import { POSTGRES, PRELOAD, type PostgresInstallation } from "./programs.ts";

export const POSTMASTER_PID = 100;

const idle = new WeakMap<PostgresInstallation, PostgresForkServer[]>();

/** A temporary folder with a data directory, and the process that forks its postmasters. */
export class PostgresForkServer extends ForkServer<Channel> {
  readonly data: DataDirectory;
  /** The same directory, for the faults of the disk. */
  readonly files: HostFiles;
  readonly #installation: PostgresInstallation;
  readonly #folder: string;

  private constructor(installation: PostgresInstallation) {
    const { bin, library, user, version } = installation;
    const folder = createServerFolder("postgres", user);
    const data = new DataDirectory(join(folder, "data"), user);
    const files = HostFiles.ofServer({ folder, root: data.path, user });
    const base = join(folder, "keeper");
    // The command line wins over postgresql.conf and ALTER SYSTEM.
    const settings = Object.entries(listFixedSettings(version)).map(([name, value]) => `--${name}=${value}`);
    super({
      file: join(bin, "postgres"),
      args: ["-D", data.path, ...settings],
      env: { ...PRELOAD, FAULTLINE_LOCKSTEP: folder },
      user,
      folder,
      fifos: { requests: `${base}.down`, replies: `${base}.up` },
      standard: ["ignore", "ignore", "ignore"],
      inherited: [library],
      openChannel: () => new Channel(base),
    });
    this.data = data;
    this.files = files;
    this.#installation = installation;
    this.#folder = folder;
  }

  /** Takes an idle fork server, or starts one. */
  static lease(installation: PostgresInstallation): PostgresForkServer {
    const forkServer = idle.get(installation)?.pop() ?? new PostgresForkServer(installation);
    forkServer.files.reset();
    return forkServer;
  }

  /** Ends a lease, after {@link killAll}. */
  release(): void {
    if (this.isAlive) idle.set(this.#installation, [...(idle.get(this.#installation) ?? []), this]);
    else this.close();
  }

  /** Forks a postmaster, which waits for its first turn. @returns its channel. */
  boot(): Channel {
    this.#order({ order: "boot" });
    if (!this.isAlive) failLostProcess();
    return this.openChannel(POSTMASTER_PID);
  }

  /** Opens the channel of a process that has just been forked. */
  openChannel(pid: number): Channel {
    return new Channel(join(this.#folder, `${pid}`));
  }

  /** SIGKILL for the whole server. Its files stay, and its memory with the WAL buffers is lost. */
  killAll(): void {
    if (this.isAlive) this.#order({ order: "kill-all" });
  }

  #order(order: Order): void {
    const turn = { nextPid: POSTMASTER_PID, signals: 0, monotonicUs: 0, wallUs: 0, room: 0, seed: undefined };
    this.converse((channel) => channel.giveTurn(order, turn, () => undefined));
  }
}

export function failLostProcess(): never {
  return onRealMachine(() => {
    throw createLostProcessError(POSTGRES.title);
  });
}
