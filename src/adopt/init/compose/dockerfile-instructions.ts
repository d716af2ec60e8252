// Divides a Dockerfile into its instructions. Nothing is expanded here.
import { Copy, DockerfileParser, Run } from "dockerfile-ast";

export interface HereDocument {
  readonly name: string;
  readonly text: string;
  /** True if its name is in quotes, so that no variable is replaced. */
  readonly isLiteral: boolean;
}

export interface Instruction {
  /** In capitals. */
  readonly keyword: string;
  /** From 1. */
  readonly line: number;
  /** Such as `from` for `--from=build`. */
  readonly flags: Readonly<Record<string, string>>;
  /** The arguments after the flags, on one line and without comments. */
  readonly text: string;
  /** The same, if they are a JSON array. */
  readonly list: readonly string[] | undefined;
  readonly documents: readonly HereDocument[];
}

const WITH_FLAGS = /^(FROM|RUN|COPY|ADD|HEALTHCHECK)$/;

export function listInstructions(source: string): Instruction[] {
  const content = source.replace(/^\uFEFF/, "").replaceAll("\r\n", "\n");
  const lines = content.split("\n");
  const dockerfile = DockerfileParser.parse(content);
  // Comments and empty lines between continued lines are dropped.
  const continuation = new RegExp(
    `${RegExp.escape(dockerfile.getEscapeCharacter())}[ \\t]*(\\n([ \\t]*(#.*)?\\n)*|$)`,
    "g",
  );
  return dockerfile.getInstructions().map((instruction) => {
    const keyword = instruction.getKeyword();
    const [joined = ""] = instruction.getTextContent().replace(continuation, "").split("\n");
    const all = joined.replace(/^\s*\S+/, "").trim();
    const head = WITH_FLAGS.test(keyword) ? (/^(--\S+\s+)*/.exec(all)?.[0] ?? "") : "";
    const text = all.slice(head.length);
    const flags = Object.fromEntries(
      [...head.matchAll(/--([\w-]+)=?(\S*)/g)].map(([, key = "", value = ""]) => [key, value]),
    );
    const found = instruction instanceof Copy || instruction instanceof Run ? instruction.getHeredocs() : [];
    const documents = found.map((document) => {
      const { start, end } = document.getStartRange();
      const opening = lines[start.line]?.slice(start.character, end.character) ?? "";
      const range = document.getContentRange();
      const own = range === null ? [] : lines.slice(range.start.line, range.end.line + 1);
      const body = own.map((line) => `${opening.startsWith("<<-") ? line.replace(/^\t+/, "") : line}\n`).join("");
      return { name: document.getName(), text: body, isLiteral: /["']/.test(opening) };
    });
    return { keyword, line: instruction.getRange().start.line + 1, flags, text, list: parseList(text), documents };
  });
}

/** @returns `undefined` unless the text is a JSON array. */
export function parseList(text: string): string[] | undefined {
  try {
    const words: unknown = JSON.parse(text);
    return Array.isArray(words) ? words.map(String) : undefined;
  } catch {
    return undefined;
  }
}
