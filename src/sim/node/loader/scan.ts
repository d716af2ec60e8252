import type { AnyNode, Options, Pattern, Program, Statement } from "acorn";
import { Parser } from "./acorn.ts";

export type Power = Extract<AnyNode, { type: "BinaryExpression" | "AssignmentExpression" }>;

/** An expression that assigns to variables. */
export interface Write {
  readonly start: number;
  readonly end: number;
  readonly names: readonly string[];
  /** For a loop that assigns in each iteration: its body. */
  readonly body?: Statement;
}

/** A file's syntax tree, and the nested nodes that need rewriting. */
export interface Scan {
  readonly program: Program;
  /** Where `import(…)` and `import.meta` begin. */
  readonly loads: readonly number[];
  readonly metas: readonly number[];
  /** The uses of `**` and `**=`. */
  readonly powers: readonly Power[];
  /** Computed on demand. */
  readonly writes: () => Write[];
  /** True if it has top-level await. */
  readonly isAsync: boolean;
}

/** Parts of the parser that its types leave out. */
interface NodeParser {
  parse(): Program;
  finishNode(node: AnyNode, type: string): AnyNode;
  readonly inFunction: boolean;
}
const BaseParser = Parser as unknown as new (options: Options, text: string) => NodeParser;

/** Sees each node once, when it is complete: cheaper than a walk through the tree afterwards. */
class Scanner extends BaseParser {
  readonly loads: number[] = [];
  readonly metas: number[] = [];
  readonly powers: Power[] = [];
  /** Candidate assignments. Later tokens may turn one into a default value of a parameter or pattern. */
  readonly writers: AnyNode[] = [];
  isAsync = false;

  override finishNode(node: AnyNode, type: string): AnyNode {
    const done = super.finishNode(node, type);
    switch (done.type) {
      case "ImportExpression":
        this.loads.push(done.start);
        break;
      case "MetaProperty":
        if (done.meta.name === "import") this.metas.push(done.start);
        break;
      case "BinaryExpression":
        if (done.operator === "**") this.powers.push(done);
        break;
      case "AssignmentExpression":
        if (done.operator === "**=") this.powers.push(done);
        this.writers.push(done);
        break;
      case "UpdateExpression":
      case "ForInStatement":
        this.writers.push(done);
        break;
      case "ForOfStatement":
        this.writers.push(done);
        if (done.await) this.#wait();
        break;
      case "VariableDeclaration":
        if (done.kind === "await using") this.#wait();
        break;
      case "AwaitExpression":
        this.#wait();
        break;
      default:
    }
    return done;
  }

  #wait(): void {
    if (!this.inFunction) this.isAsync = true;
  }
}

/** @throws {SyntaxError} */
export function scan(text: string, sourceType: "module" | "script"): Scan {
  const options: Options = {
    ecmaVersion: "latest",
    sourceType,
    allowHashBang: true,
    allowReturnOutsideFunction: sourceType === "script",
  };
  const scanner = new Scanner(options, text);
  const program = scanner.parse();
  const { loads, metas, powers, writers, isAsync } = scanner;
  return { program, loads, metas, powers, isAsync, writes: () => writers.flatMap(toWrite) };
}

function toWrite(node: AnyNode): Write | [] {
  const { start, end } = node;
  switch (node.type) {
    case "AssignmentExpression":
      return { start, end, names: namesOf(node.left) };
    case "UpdateExpression":
      return node.argument.type === "Identifier" ? { start, end, names: [node.argument.name] } : [];
    case "ForInStatement":
    case "ForOfStatement":
      return node.left.type === "VariableDeclaration" ? [] : { start, end, names: namesOf(node.left), body: node.body };
    default:
      return [];
  }
}

/** Names that a pattern binds. */
export function namesOf(pattern: Pattern): string[] {
  switch (pattern.type) {
    case "Identifier":
      return [pattern.name];
    case "MemberExpression":
      return [];
    case "ObjectPattern":
      return pattern.properties.flatMap((one) => namesOf(one.type === "Property" ? one.value : one.argument));
    case "ArrayPattern":
      return pattern.elements.flatMap((one) => (one === null ? [] : namesOf(one)));
    case "RestElement":
      return namesOf(pattern.argument);
    case "AssignmentPattern":
      return namesOf(pattern.left);
  }
}

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** Changes of a text that keep its lines, and its columns where they can. */
export class Edits {
  readonly #text: string;
  readonly #edits: Edit[] = [];

  constructor(text: string) {
    this.#text = text;
  }

  insert(at: number, text: string): void {
    this.#edits.push({ start: at, end: at, text });
  }

  /**
   * Replaces a range with `text`, padded with blanks.
   *
   * @param spare  Blanks to omit, to make up for a later insertion on the same line.
   */
  over(start: number, end: number, text = "", spare = 0): void {
    const rest = this.#text.slice(start, end).replace(/[^\n\r\u2028\u2029]/g, " ");
    const isOneLine = /^ *$/.test(rest);
    const blanks = isOneLine ? rest.slice(Math.min(rest.length, text.length + spare)) : rest;
    this.#edits.push({ start, end, text: text + blanks });
  }

  /** Applies all edits. Insertions at one offset keep their order, and precede a replacement there. */
  done(): string {
    const order = this.#edits.sort((a, b) => a.start - b.start || a.end - b.end);
    const parts: string[] = [];
    let from = 0;
    for (const { start, end, text } of order) {
      parts.push(this.#text.slice(from, start), text);
      from = end;
    }
    parts.push(this.#text.slice(from));
    return parts.join("");
  }
}
