import { type AnyNode, type Options, Parser, type Pattern, type Program, type Statement } from "acorn";

/** An expression that gives variables other values. */
export interface Write {
  readonly start: number;
  readonly end: number;
  readonly names: readonly string[];
  /** Of a loop that writes a variable at each turn: its body. */
  readonly body?: Statement;
}

/** A file's syntax tree, and what is to be changed below its statements. */
export interface Scan {
  readonly program: Program;
  /** Where `import(…)` and `import.meta` begin. */
  readonly loads: readonly number[];
  readonly metas: readonly number[];
  /** Found out when it is asked for. */
  readonly writes: () => Write[];
  /** It waits at its top level. */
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
  /** Nodes that write variables, unless they turn out to be defaults of parameters or patterns: only what follows them tells. */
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
      case "AssignmentExpression":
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
  const { loads, metas, writers, isAsync } = scanner;
  return { program, loads, metas, isAsync, writes: () => writers.flatMap(writeOf) };
}

function writeOf(node: AnyNode): Write | [] {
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

/** The variables that a pattern gives values. */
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
   * Puts `text` in place of a part, with blanks for what is left of it.
   *
   * @param spare  Blanks to leave out, for as many characters that are inserted after it on the same line.
   */
  over(start: number, end: number, text = "", spare = 0): void {
    const rest = this.#text.slice(start, end).replace(/[^\n\r\u2028\u2029]/g, " ");
    const isOneLine = /^ *$/.test(rest);
    const blanks = isOneLine ? rest.slice(Math.min(rest.length, text.length + spare)) : rest;
    this.#edits.push({ start, end, text: text + blanks });
  }

  /** @returns the text with everything done: at one place what was inserted first comes first, and before what is replaced there. */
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
