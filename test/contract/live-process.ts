import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { createInterface } from "node:readline";
import { javascriptOf } from "./javascript.ts";

const ROOT = join(import.meta.dirname, "..", "..");

/**
 * Compiles the production wing, and these test files, into a directory: real processes must
 * run the sources of now, not the build of yesterday.
 *
 * @returns The path of the compiled file of a source.
 */
export function compileSystem(out: string, extra: readonly string[] = []): (source: string) => string {
  const entries = ["components", "ports", "live", "programs"]
    .flatMap((folder) => readdirSync(join(ROOT, "src", folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && entry.name.endsWith(".ts"));
  const files = [
    ...entries.map((entry) => join(entry.parentPath, entry.name)),
    join(ROOT, "test/contract/run-live-process.ts"),
    ...extra.map((file) => join(ROOT, file)),
  ];
  const outOf = (source: string): string => join(out, relative(ROOT, join(ROOT, source)).replace(/\.ts$/, ".js"));
  for (const file of files) {
    const target = outOf(relative(ROOT, file));
    mkdirSync(dirname(target), { recursive: true });
    const sourcemap = extra.includes(relative(ROOT, file));
    writeFileSync(target, javascriptOf(file, readFileSync(file, "utf8"), { sourcemap }));
  }
  writeFileSync(join(out, "package.json"), `{ "type": "module" }\n`);
  // Of the package beside its code: what the programs load is there too.
  for (const folder of ["vendor", "node_modules"])
    if (!existsSync(join(out, folder))) symlinkSync(join(ROOT, folder), join(out, folder));
  return outOf;
}

/** One line of a process's standard output: an observation, or a word about the process itself. */
export interface Line {
  readonly kind: string;
  readonly name?: string;
  readonly key?: string;
  readonly value?: unknown;
  readonly fields?: Readonly<Record<string, string | number | boolean>>;
  readonly [more: string]: unknown;
}

/** A node in a process of its own, watched through its output. */
export class LiveProcess {
  readonly child: ChildProcessWithoutNullStreams;
  readonly lines: Line[] = [];
  readonly exited: Promise<number | null>;
  #errors = "";
  #onLine: () => void = () => undefined;

  /**
   * @param config  As JSON, a text as it is.
   * @param options.cwd     Working directory; this process's by default.
   * @param options.within  A command and its arguments that run another command, such as `nice`.
   * @param options.env     Variables that differ from this process's.
   */
  constructor(
    script: string,
    config: unknown,
    options: {
      readonly cwd?: string;
      readonly within?: readonly string[];
      readonly env?: Readonly<Record<string, string>>;
    } = {},
  ) {
    const { cwd, within = [], env } = options;
    const told = typeof config === "string" ? config : JSON.stringify(config);
    const [command, ...rest] = [...within, process.execPath, script, told] as const;
    this.child = spawn(command, rest, { stdio: "pipe", cwd, env: { ...process.env, ...env } });
    this.exited = once(this.child, "close").then(([code]) => code as number | null);
    this.child.stderr.setEncoding("utf8").on("data", (text: string) => (this.#errors += text));
    createInterface({ input: this.child.stdout }).on("line", (line) => {
      this.lines.push(JSON.parse(line) as Line);
      this.#onLine();
    });
    void this.exited.then(() => this.#onLine());
  }

  get errors(): string {
    return this.#errors;
  }

  /**
   * The first line from `start` on of which `test` is true, now or later.
   *
   * @throws {Error} with the last lines when it has not come within `limitMs`, or cannot come any more.
   */
  async line(
    what: string,
    test: (line: Line) => boolean,
    options: { start?: number; limitMs?: number } = {},
  ): Promise<Line> {
    const { start = 0, limitMs = 60_000 } = options;
    const fail = (why: string): Error =>
      new Error(
        `${why}: ${what}\n${this.lines
          .slice(-15)
          .map((line) => JSON.stringify(line))
          .join("\n")}\n${this.errors}`,
      );
    return new Promise((resolve, reject) => {
      const deadline = setTimeout(() => settle(() => reject(fail(`Not seen within ${String(limitMs)} ms`))), limitMs);
      const before = this.#onLine;
      const settle = (end: () => void): void => {
        clearTimeout(deadline);
        this.#onLine = before;
        end();
      };
      const look = (): void => {
        before();
        const found = this.lines.slice(start).find(test);
        if (found !== undefined) settle(() => resolve(found));
        else if (this.child.exitCode !== null) settle(() => reject(fail("The process ended without")));
      };
      this.#onLine = look;
      look();
    });
  }

  signal(signal: NodeJS.Signals): void {
    this.child.kill(signal);
  }

  async destroy(): Promise<void> {
    if (this.child.exitCode === null && this.child.signalCode === null) {
      // A stopped process dies of this too.
      this.child.kill("SIGKILL");
      await this.exited;
    }
  }
}
