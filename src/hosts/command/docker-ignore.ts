// The patterns of a `.dockerignore`, as Docker's manual on the build context defines them. They differ from those of Git: each starts at
// the top, and an exception also reaches into a folder that is left out.
import { posix } from "node:path";

const TOKEN = /\*\*\/?|\\.|\[(?:\\.|[^\]\\])+\]|./gs;

export class DockerIgnore {
  readonly #patterns: readonly { readonly expression: RegExp; readonly isException: boolean }[];

  /** @throws {SyntaxError} for a pattern with an invalid range. */
  constructor(text: string) {
    const lines = text
      .replace(/^\uFEFF/, "")
      .split("\n")
      .filter((line) => !line.startsWith("#") && line.trim() !== "");
    this.#patterns = lines.map((line) => {
      const isException = line.trim().startsWith("!");
      const pattern = posix.normalize(line.trim().replace(/^!\s*/, "")).replace(/^\/|\/$/g, "");
      // A pattern that matches a folder also matches all that lies in it.
      return { expression: new RegExp(`^${pattern.replace(TOKEN, toSource)}(?:/|$)`), isException };
    });
  }

  /** True if a folder that is left out may still have files that are kept. */
  get hasExceptions(): boolean {
    return this.#patterns.some(({ isException }) => isException);
  }

  /** The last pattern that matches decides. @param path  From the top of the context, with forward slashes. */
  ignores(path: string): boolean {
    return this.#patterns.findLast(({ expression }) => expression.test(path))?.isException === false;
  }
}

function toSource(token: string, offset: number, pattern: string): string {
  if (token.startsWith("**")) return offset + token.length === pattern.length ? ".*" : "(?:.*/)?";
  if (token === "*") return "[^/]*";
  if (token === "?") return "[^/]";
  if (token.length > 1 && token.startsWith("[")) return token;
  return RegExp.escape(token.slice(-1));
}
