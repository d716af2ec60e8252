// Native add-ons. Their code would escape the simulation, so only those that merely compute are loaded.
//
// Any other add-on fails to load where a `try` block awaits that, so that packages use their JavaScript fallback. Where
// the failure would end the program, the add-on loads as a placeholder whose use is refused.

import { basename } from "node:path";
import { inspect } from "node:util";
import { withSlashes } from "../../../text/paths.ts";
import { fromSync } from "../api/codecs/jobs.ts";
import { rememberBcrypt } from "../api/codecs/password-hashes.ts";
import type { NodeProcess } from "../api/node-process.ts";
import { createOpaque } from "../api/opaque.ts";
import { mainProcess } from "../patches/main-realm.ts";
import { outsideNodes as outside, refuse, sandbox } from "../patches/sandbox.ts";
import { adaptRustArgon2, loadArgon2, type AddonExports as Exports } from "./argon2.ts";
import { findHostPrebuild } from "./host-builds.ts";
import { findFallback } from "./try-blocks.ts";

/** Functions of bcrypt that use the thread pool. Each has a variant that ends with `_sync`. */
const BCRYPT_JOBS = ["gen_salt", "encrypt", "compare"];
const ADVICE =
  "Use a package in JavaScript or WebAssembly, because native code cannot be simulated. Or run the node with command: [node, FILE], which is slower, needs Linux, and shows no lines of code behind a call. If node_modules lies above the scenario, name that folder in its cwd and config.folder.";

const CAUSES_MAX = 8;
const BUILD_NAME = /[-./](?:linux|linuxmusl|darwin|win32)-[\w-]+/;

const describeFailure = (name: string): string => `${name} is a native add-on.`;
const createAddonCache = (): Map<string, Exports> => new Map();

/** Processor time of a hash, from the cost in its salt: about 65 ms at cost 10. */
function estimateBcrypt([, salt]: readonly unknown[]): number {
  const cost = Number(/^\$2\w?\$(\d\d)\$/.exec(String(salt))?.[1] ?? 0);
  return 64 << Math.min(cost, 20);
}

function openAddon(file: string): Exports {
  const loaded = sandbox.cached(createAddonCache);
  const module = { exports: loaded.get(file) ?? {} };
  if (!loaded.has(file)) outside(() => mainProcess.dlopen(module, findHostPrebuild(file)));
  loaded.set(file, module.exports);
  return module.exports;
}

/** The add-ons of one module registry. */
export class Addons {
  readonly #process: NodeProcess;
  readonly #isOwnFile: (path: string) => boolean;
  /** Names of the add-ons that failed to load. */
  readonly #failed = new Set<string>();
  /** The files that are loading, outermost first. */
  readonly #loading: string[] = [];
  #isRetrying = false;
  /** The latest constant or result that a placeholder has invented for a package that was loading. */
  #lastGuess: { readonly name: string } | undefined;

  /** @param isOwnFile  True for the files of the program. */
  constructor(process: NodeProcess, isOwnFile: (path: string) => boolean) {
    this.#process = process;
    this.#isOwnFile = isOwnFile;
  }

  /** @returns the exports of a `.node` file of the host. @throws `ERR_DLOPEN_FAILED` */
  load(file: string): unknown {
    const owner = /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(withSlashes(file))?.[1];
    if (owner === "bcrypt") return this.#loadBcrypt(file);
    if (owner === "argon2")
      return loadArgon2(
        this.#process,
        outside(() => findHostPrebuild(file)),
      );
    if (owner?.startsWith("@node-rs/argon2") === true) return adaptRustArgon2(this.#process, openAddon(file));
    // The name reaches the program, so it leaves out the platform of the host's build.
    const name = (owner ?? basename(file)).replace(BUILD_NAME, "");
    // Packages initialise their add-on while they load.
    const allowsCalls = (): boolean => this.#loading.at(-1)?.includes("node_modules") === true;
    if (this.#isRetrying) {
      this.#process.env.machine?.noteAside?.({ type: "addon-replaced", name });
      const onGuess = (): void => {
        if (!allowsCalls()) throw refuse(`native add-on ${name}`, ADVICE);
        this.#lastGuess = { name };
      };
      return createOpaque(`native add-on ${name}`, { advice: ADVICE, allowsCalls, onGuess });
    }
    this.#failed.add(name);
    throw Object.assign(new Error(`${describeFailure(name)} ${ADVICE}`), { code: "ERR_DLOPEN_FAILED" });
  }

  /** Loads a file. If an add-on makes that fail and no caller has a fallback, loads it again with placeholders. */
  withRetry<T>(file: string, load: () => T): T {
    this.#loading.push(file);
    const earlierGuess = this.#lastGuess;
    try {
      return load();
    } catch (error) {
      const name = this.#findCause(error);
      // A package that fails right after it got an invented value, as in a check against a constant, has no bug.
      const guessed = this.#lastGuess !== earlierGuess && file.includes("node_modules") ? this.#lastGuess : undefined;
      if (name === undefined && guessed === undefined) throw error;
      const catcher = outside(() => findFallback(this.#isOwnFile));
      if (name === undefined) throw catcher === undefined ? refuse(`native add-on ${guessed?.name}`, ADVICE) : error;
      if (catcher === undefined) return this.#retry(name, load);
      this.#process.env.machine?.noteAside?.({
        type: "addon-refused",
        name,
        reachesProject: !catcher.includes("node_modules"),
      });
      throw error;
    } finally {
      this.#loading.pop();
    }
  }

  /** Ends the run if an uncaught error comes from a failed load, which is no bug of the program. @returns true then. */
  refuseUncaught(error: unknown): boolean {
    const name = this.#findCause(error);
    if (name !== undefined) refuse(`native add-on ${name}`, ADVICE);
    return name !== undefined;
  }

  /** The add-on behind an error. Packages quote the failure, or attach it as a cause. */
  #findCause(error: unknown): string | undefined {
    if (this.#failed.size === 0) return undefined;
    const text = inspect(error, { depth: CAUSES_MAX });
    return [...this.#failed].find((name) => text.includes(describeFailure(name)));
  }

  #retry<T>(name: string, load: () => T): T {
    this.#isRetrying = true;
    try {
      return load();
    } catch {
      throw refuse(`native add-on ${name}`, ADVICE);
    } finally {
      this.#isRetrying = false;
    }
  }

  /** Its salts come from `node:crypto`, so it is deterministic. */
  #loadBcrypt(file: string): Exports {
    const addon = openAddon(file);
    const own = { ...addon, ...rememberBcrypt(addon) };
    for (const name of BCRYPT_JOBS) {
      const work = own[`${name}_sync`] as Exports[string];
      const job = fromSync(this.#process, `bcrypt.${name}`, work, estimateBcrypt);
      own[name] = (...args) => job(args, work, undefined);
    }
    return own;
  }
}
