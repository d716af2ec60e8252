import type { NodeProcess } from "../node-process.ts";
import { parseDescriptor, parsePath } from "./arguments.ts";
import { descriptorOperations, wholeFileOperations } from "./descriptor-operations.ts";
import { FileSystem } from "./file-system.ts";
import { OpenFiles } from "./open-files.ts";
import {
  attributeOperations,
  namingOperations,
  readDirectory,
  readingOperations,
  type Target,
} from "./path-operations.ts";
import { runLater, runNow, type Operation, type Outcome } from "./steps.ts";
import { copyingOperations, removingOperations } from "./tree-operations.ts";
import { writeFileOperations } from "./write-file.ts";

/** The operations of `node:fs` for one process, by name, in their three styles. */
export class FileCalls {
  readonly system: FileSystem;
  readonly #operations: Readonly<Record<string, Operation>>;

  constructor(process: NodeProcess) {
    const system = (this.system = FileSystem.of(process));
    const files = new OpenFiles(system);
    const findTarget = (prefix: string, given: unknown): Target => {
      if (prefix === "f") {
        const fd = parseDescriptor(given);
        return { get: () => files.get(fd).place };
      }
      const path = parsePath(given);
      return { path, get: () => system.get(path, prefix === "") };
    };
    this.#operations = {
      ...readingOperations(system),
      ...namingOperations(system, files),
      ...descriptorOperations(files),
      ...wholeFileOperations(files),
      ...writeFileOperations(files),
      ...removingOperations(system),
      ...copyingOperations(system, files),
      ...attributeOperations(system, findTarget),
      opendir: (path: unknown, how: unknown) => readDirectory(system, path, how, "opendir"),
    } as Record<string, unknown> as Record<string, Operation>;
  }

  now(name: string, ...args: readonly unknown[]): unknown {
    return runNow(this.system, (this.#operations[name] as Operation)(...args));
  }

  /** @throws the error of an invalid argument. */
  later(name: string, args: readonly unknown[], done: (outcome: Outcome<unknown>) => void): void {
    runLater(this.system, (this.#operations[name] as Operation)(...args), done);
  }

  promise(name: string, ...args: readonly unknown[]): Promise<unknown> {
    return new Promise((resolve, reject: (error: Error) => void) => {
      this.later(name, args, (outcome) =>
        "error" in outcome ? reject(outcome.error as Error) : resolve(outcome.value),
      );
    });
  }

  /** Only validates the arguments. */
  check(name: string, args: readonly unknown[]): void {
    (this.#operations[name] as Operation)(...args).next();
  }
}
