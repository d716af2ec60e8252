import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { hostedProgram, type HostedProgramOptions } from "../../../../src/sim/node/loader/start-process.ts";
import { ProcessShims } from "../../../../src/sim/node/api/shims.ts";
import { outsideNodes } from "../../../../src/sim/node/patches/sandbox.ts";
import type { NodeEnv } from "../../../../src/ports/node.ts";
import { TestWorld, type WorldOptions } from "../../world.ts";

/** Writes files of a program, by path, to a folder that is gone after the test. */
export function programFiles(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), "faultline-host-"));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

/** Nodes that run a file as everyday Node.js. */
export class HostedWorld extends TestWorld {
  constructor(
    file: string,
    options: Omit<WorldOptions, "cluster"> & {
      readonly nodes?: readonly string[];
      readonly program?: Partial<HostedProgramOptions>;
    } = {},
  ) {
    const { nodes = ["n1"], program, ...others } = options;
    const hosted = hostedProgram({ file, name: "test", ...program });
    const start = (env: NodeEnv): unknown => hosted.start(env, {});
    super(Object.fromEntries(nodes.map((node) => [node, start])), {
      ...others,
      cluster: { shims: (env) => new ProcessShims(env, outsideNodes) },
    });
  }

  /** `ms node text` of every line that was printed, with `!` before those of standard error. */
  get printed(): readonly string[] {
    return this.records("point")
      .filter(({ name }) => name === "stdout" || name === "stderr")
      .map(({ time, node, name, fields }) => {
        const text = String(fields["text"]);
        return `${String(time / 1_000)} ${node} ${name === "stderr" ? "!" : ""}${text}`;
      });
  }
}

/** A world whose nodes run this CommonJS text. */
export function worldOf(source: string, options: ConstructorParameters<typeof HostedWorld>[1] = {}): HostedWorld {
  return new HostedWorld(join(programFiles({ "main.cjs": source }), "main.cjs"), options);
}

/** What the one node of a program printed, in 100 ms. */
export async function output(
  files: Readonly<Record<string, string>>,
  options: { readonly main?: string } = {},
): Promise<string[]> {
  const folder = programFiles(files);
  const world = new HostedWorld(join(folder, options.main ?? Object.keys(files)[0] ?? ""));
  await world.run(100);
  for (const { error } of world.cluster.errors) throw error;
  return world.printed.map((line) => line.replace(/^\S+ \S+ /, "").replaceAll("/_faultline/_/_/_project", "."));
}
