import { REPL_FILE } from "./es-modules.ts";
import { Console } from "node:console";
import { join } from "node:path/posix";
import { BCRYPT_ROUNDS, createBcryptRounds } from "../api/codecs/password-hashes.ts";
import { GLOBAL_DISPATCHERS } from "../api/fetch/global-dispatcher.ts";
import type { NodeProcess } from "../api/node-process.ts";
import { POWER } from "../patches/portable-math.ts";
import { sandbox } from "../patches/sandbox.ts";
import type { FileListener } from "./code-file.ts";
import { IMPORT } from "./es-rewrite.ts";
import { Modules, type ModulesOptions } from "./modules.ts";
import { parseNodeOptions, splitNodeOptions } from "./node-options.ts";
import { ownGlobals } from "./own-globals.ts";
import { OwnProcess, type OwnProcessOptions } from "./own-process.ts";
import { StackFiles, useOwnStacks } from "./own-stacks.ts";
import { raise } from "./powers.ts";
import { watchOwnAssertions } from "./own-assertions.ts";

export interface RuntimeOptions extends OwnProcessOptions, Pick<ModulesOptions, "adapt"> {
  readonly onFile: FileListener;
}

export interface RunOptions {
  /** CommonJS code that runs in place of the file. */
  readonly source?: string | undefined;
  /** Receives the exports of the file. The process then stays up, also with an empty event loop. */
  readonly start?: ((exports: never) => unknown) | undefined;
}

/** One instance of Node.js, with its `process`, globals and modules. Each thread and each cluster worker has one. */
export class Runtime {
  readonly own: OwnProcess;
  readonly #node: NodeProcess;
  readonly #file: string;
  readonly #modules: Modules;

  /** Call it while the code of `options.process` runs. */
  constructor(options: RuntimeOptions) {
    const { process: node, file, onFile, adapt } = options;
    this.#node = node;
    this.#file = file;
    this.own = new OwnProcess(options);
    const process = this.own.object;
    const console = Object.assign(new Console(process.stdout, process.stderr), { Console });
    watchOwnAssertions(console);
    const scope = { process, console, globals: ownGlobals({ process, console }) };
    node.globals = scope.globals;
    // Hides the real global dispatcher, which exists once any process has used `fetch`.
    for (const key of GLOBAL_DISPATCHERS)
      Object.defineProperty(scope.globals, key, { value: undefined, writable: true, configurable: true });
    const stackFiles = new StackFiles(node);
    useOwnStacks(stackFiles);
    this.#modules = new Modules({ node, scope, adapt, stackFiles, onFile });
    // For `import(…)` in generated code, and for `**` in code that is made from the text of a function.
    const load = (specifier: unknown, how: unknown): Promise<object> => this.#modules.import(specifier, how, file);
    Object.defineProperty(scope.globals, IMPORT, { value: load, configurable: true });
    Object.defineProperty(scope.globals, POWER, { value: raise, configurable: true });
    Object.defineProperty(scope.globals, BCRYPT_ROUNDS, { value: createBcryptRounds, configurable: true });
    sandbox.isolateBuiltins();
  }

  /** Runs the preloads and the file. @throws what their code throws. */
  run({ source, start }: RunOptions = {}): void {
    let isAwaiting = false;
    // With `start` the program also has the node's ports, whose timers and messages the event loop does not see.
    if (start === undefined) this.#node.loop.onIdle((isStillIdle) => this.own.onIdle({ isStillIdle, isAwaiting }));
    const exports = this.#afterPreloads(() =>
      source === undefined ? this.#modules.run(this.#file) : void this.#modules.evaluate(source, this.#file),
    );
    if (!(exports instanceof Promise)) {
      start?.(exports as never);
      return;
    }
    isAwaiting = true;
    void exports.then(
      (given) => {
        isAwaiting = false;
        return start?.(given as never);
      },
      (error: unknown) => {
        isAwaiting = false;
        throw error;
      },
    );
  }

  /** Imports the file after the preloads, as a module and not as the main one. Each new `url` of it evaluates it again. */
  async importAgain(url: string): Promise<object> {
    this.#modules.forget(this.#file);
    return (await this.#afterPreloads(() => this.#modules.import(url, undefined, this.#file))) as object;
  }

  /** Runs CommonJS code beside the program, in its working directory. @returns its exports. */
  evaluate(source: string): unknown {
    return this.#modules.evaluate(source, join(this.#node.cwd, REPL_FILE));
  }

  /** Passes an uncaught error to the program's handlers. @returns true if the process goes on. */
  caught(error: unknown, isRejection: boolean): boolean {
    return this.#modules.addons.refuseUncaught(error) || this.own.caught(error, isRejection);
  }

  #afterPreloads(main: () => unknown): unknown {
    const { variables, cwd } = this.#node;
    const { required, imported, skipped } = parseNodeOptions([
      ...splitNodeOptions(variables["NODE_OPTIONS"]),
      ...this.own.object.execArgv,
    ]);
    if (skipped.length > 0) this.#node.env.observer.point("node.options-skipped", { options: skipped.join(" ") });
    const from = join(cwd, "[preload]");
    for (const request of required) this.#modules.require(request, from);
    if (imported.length === 0) return main();
    return (async () => {
      for (const specifier of imported) await this.#modules.import(specifier, undefined, from);
      return main();
    })();
  }
}
