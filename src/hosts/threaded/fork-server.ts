import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { locateInBase, type Installation } from "../installation.ts";
import { CoreForkServer } from "../process/core-fork-server.ts";
import { LAUNCH, listBuilds, THREADED } from "../native-build.ts";
import { createSetupError } from "../setup-error.ts";
import { LOG_LEVEL } from "../process/turns.ts";
import { BASE_FOLDER, type Launch } from "./server-kind.ts";

/** The descriptors of the library and of the launcher. The server's user may have no access to their folder. */
const LIBRARY = "/proc/self/fd/5";
const LAUNCHER = "/proc/self/fd/7";

export interface ForkServerOptions extends Launch {
  /** The real folder in which the server starts. */
  readonly folder: string;
  readonly inputPath: string | undefined;
}

interface Builds {
  readonly library: string;
  readonly launcher: string;
}

let workingBuilds: Builds | undefined;

/** Forks a server with threads for each request. It stands before `main`, or after the request `freeze` in a booted server. */
export class ThreadedForkServer extends CoreForkServer {
  /** @param options.scratch  A folder for the FIFOs and for the loader's errors. */
  private constructor(
    { base, file, command, user, env }: Installation,
    options: ForkServerOptions & Builds & { readonly scratch: string },
  ) {
    const standard = [
      openSync(options.inputPath ?? "/dev/null", "r"),
      openSync("/dev/null", "w"),
      openSync(join(options.scratch, "errors"), "w"),
    ] as const;
    const inherited = [options.library, base, options.launcher].map((path) => openSync(path, "r"));
    super({
      file: LAUNCHER,
      args: [LIBRARY, locateInBase(file), ...options.args],
      env: {
        ...env,
        ...options.env,
        TZ: "UTC0",
        // The kernel would write the real processor into each thread's storage.
        GLIBC_TUNABLES: "glibc.pthread.rseq=0",
        FAULTLINE_PROGRAM: `${BASE_FOLDER}/${command}`,
        FAULTLINE_TRACE: LOG_LEVEL === "calls" ? "1" : "0",
      },
      user,
      folder: options.folder,
      fifoFolder: options.scratch,
      standard,
      inherited,
    });
    for (const fd of [...standard, ...inherited]) closeSync(fd);
  }

  /** @throws {ScenarioError} if the kernel refuses the mechanism, or the server does not load the library. */
  static start(installation: Installation, options: ForkServerOptions): ThreadedForkServer {
    const { software, base, file } = installation;
    let complaint = "";
    for (const builds of listCandidates(installation)) {
      const scratch = mkdtempSync(join(tmpdir(), "faultline-pipes-"));
      try {
        const forkServer = new ThreadedForkServer(installation, { ...options, ...builds, scratch });
        const refusal = forkServer.awaitStart();
        if (forkServer.isAlive) {
          workingBuilds = builds;
          return forkServer;
        }
        forkServer.close();
        if (refusal !== undefined)
          throw createSetupError(
            software,
            `${software.title} cannot run in the simulator on this machine, which refuses ${refusal}. Check the limits that ulimit -a shows, and use Linux with glibc, without an emulator or a sandbox such as gVisor.`,
          );
        complaint = readFileSync(join(scratch, "errors"), "utf8").trim().slice(-600);
      } finally {
        rmSync(scratch, { recursive: true, force: true });
      }
    }
    throw createSetupError(
      software,
      `${join(base, file)} does not load a preloaded library, as with a script or a static build. Install ${software.title}: ${software.install}\n  ${complaint}`.trimEnd(),
    );
  }
}

function* listCandidates({ software }: Installation): Generator<Builds> {
  if (workingBuilds !== undefined) {
    yield workingBuilds;
    return;
  }
  const launchers = listBuilds(LAUNCH, software);
  let launcher = "";
  for (const library of listBuilds(THREADED, software)) {
    launcher = (launchers.next().value as string | undefined) ?? launcher;
    yield { library, launcher };
  }
}
