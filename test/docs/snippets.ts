import { readdirSync } from "node:fs";
import { readText } from "../read-text.mjs";

/** One fenced block of a page. */
export interface Snippet {
  readonly page: string;
  readonly line: number;
  readonly language: string;
  readonly text: string;
  /** The file it is, when its first line is a comment that names one. */
  readonly file?: string;
  /** The exit code in an HTML comment above it. Pages for every shell use that, because cmd has no comments with `#`. */
  readonly exit: number;
}

export const INSTALL = "docs/start/install.md";

/** A reader follows each of these in a folder of its own, and so does tutorials.real.test.ts. */
export const TUTORIALS = [
  "docs/start/simulate-a-cluster.md",
  "docs/start/test-a-worker.md",
  "docs/start/test-shards.md",
  "docs/start/test-a-log.md",
  "docs/start/test-your-cluster.md",
  ...["billing", "paxos", "shop", "store"].map((name) => `examples/${name}/README.md`),
];

/** The pages whose every block is tested. */
export function pages(): string[] {
  const docs = readdirSync("docs", { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".md"));
  return ["README.md", ...docs.map((name) => `docs/${name.replaceAll("\\", "/")}`)];
}

/** Every fenced block of a page, in order. */
export function snippetsOf(page: string): Snippet[] {
  const snippets: Snippet[] = [];
  let open: { line: number; language: string; lines: string[] } | undefined;
  readText(page)
    .split("\n")
    .forEach((line, i, all) => {
      const fence = /^```(\w*)$/.exec(line);
      if (fence === null) open?.lines.push(line);
      else if (open === undefined) open = { line: i + 2, language: fence[1] ?? "", lines: [] };
      else {
        const file = /^(?:#|\/\/) ([\w.-]+\.(?:ya?ml|m?[jt]s))$/.exec(open.lines[0] ?? "")?.[1];
        const { line: start, language, lines } = open;
        const exit = Number(/^<!-- exit (\d+) -->$/.exec(all[start - 3] ?? "")?.[1] ?? 0);
        snippets.push({ page, line: start, language, exit, text: `${lines.join("\n")}\n`, ...(file && { file }) });
        open = undefined;
      }
    });
  return snippets;
}

/** A command of a shell block and the exit code that its comment states. */
export interface Command {
  readonly line: string;
  readonly args: readonly string[];
  readonly exit: number;
}

/** The commands of Faultline in a shell block; what else there is sets the place up. */
export function commandsOf(snippet: Snippet): Command[] {
  return snippet.text.split("\n").flatMap((line) => {
    const match = /(?:^|&& )(?:npx )?(?:faultline|node dist\/cli\/main\.js) ([^#]*)(?:# exit (\d+).*)?$/.exec(line);
    if (match === null) return [];
    return [{ line, args: (match[1] ?? "").trim().split(/\s+/), exit: Number(match[2] ?? 0) }];
  });
}

/** The first line that is not in the output in this order; `…` stands for anything, and one space for any number of them. */
export function missingLine(output: string, wanted: string): string | undefined {
  const plain = (line: string): string => line.replace(/\s+/g, " ").trim();
  const rest = output.split("\n").map(plain);
  for (const line of wanted.split("\n").map(plain)) {
    if (line === "") continue;
    const parts = line.split("…").map((part) => part.replace(/[.*+?^${}()|[\]\\]/g, "\\$&"));
    const at = rest.findIndex((one) => new RegExp(`^${parts.join(".*")}$`).test(one));
    if (at < 0) return line;
    rest.splice(0, at + 1);
  }
  return undefined;
}
