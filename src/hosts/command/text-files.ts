// The entries of `files` that have a text, which each node gets with its own placeholders filled in.
import { resolve } from "node:path";
import type { CommandSpec } from "../../lab/pack/program.ts";
import { repeatWord, type EnvValue, type GroupNames } from "../../sim/node/loader/environment.ts";
import type { NodeEnv } from "../../ports/node.ts";
import type { RootEntry } from "./root-files.ts";
import { createCommandError } from "./view.ts";

export class TextFiles {
  readonly #texts = new Map<string, string | readonly EnvValue[]>();

  /** @throws {ScenarioError} for a path in a folder that the guest may only read. */
  constructor({ files = {} }: CommandSpec, view: { findReal(path: string): string | undefined }, folder: string) {
    for (const [name, source] of Object.entries(files)) {
      if (typeof source === "string") continue;
      const path = resolve(folder, name);
      if (view.findReal(path) !== undefined)
        throw createCommandError(
          `The text for ${name} would lie in a folder that the program may only read; expected a path elsewhere, such as /etc/app.conf, or a real file.`,
        );
      this.#texts.set(path, source.text);
    }
  }

  has(path: string): boolean {
    return this.#texts.has(path);
  }

  /** A text stays as it is written, and each entry of a list ends a line. */
  render(env: NodeEnv, names: GroupNames): [string, RootEntry][] {
    return [...this.#texts].map(([path, text]) => {
      const parts = [text].flat().flatMap((word) => repeatWord(word, env, names));
      const content = parts.map((part) => (typeof text === "string" ? part : `${part}\n`)).join("");
      return [path, { kind: "file", content, isExecutable: content.startsWith("#!") }];
    });
  }
}
