// A REPL in the process of a node that runs a Node.js file. Node's own would evaluate its lines outside the simulation.
import { inspect } from "node:util";
import type { ModuleDeclaration, Pattern, Statement } from "acorn";
import { parse } from "../../sim/node/loader/acorn.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration } from "../../text/units.ts";
import { stderr, stdout } from "../../output/console/output.ts";
import type { ShellParts } from "./command-shell.ts";
import type { Terminal } from "./terminal.ts";

/** Limit on the wait for a promise. */
const AWAIT_MAX: Micros = 600_000_000;

const ONLY_EXPORTS =
  'Only globals and the exports of modules are visible, as in (await import("./FILE")).NAME. For a module\'s other variables, export them, or set a breakpoint and run faultline replay --once under node --inspect-brk.';

/** The value of a line is in a list, so that a promise is shown and not awaited. */
type CompiledLine = (variables: object) => Promise<[unknown] | undefined>;

export class NodeRepl {
  readonly #parts: ShellParts;
  /** The variables that the user has declared, and the last value as `_`. */
  readonly #variables = Object.create(null) as Record<string, unknown>;

  constructor(parts: ShellParts) {
    this.#parts = parts;
  }

  /** Evaluates code and prints its value. @returns 1 after an error, and otherwise 0. */
  async runLine(code: string, terminal?: Terminal): Promise<number> {
    const { moment, screen } = this.#parts;
    const node = moment.world.node(this.#parts.node);
    if (node.resume()) screen.say(`${node.id} was paused, and goes on now.`);
    let outcome: { readonly text: string; readonly isError: boolean } | undefined;
    const end = (text: string, isError: boolean): void => {
      outcome ??= { text, isError };
      moment.wake();
    };
    const gone = (): void => end(`The process of ${node.id} does not run.`, true);
    if (node.state === "down") gone();
    node.awaitEnd(gone);
    if (terminal !== undefined) terminal.onInterrupt = () => end("\nThe REPL waits no longer for this line.", true);
    moment.world.at(moment.now + AWAIT_MAX, () => end(`No result after ${formatDuration(AWAIT_MAX)}.`, true));
    const evaluate = async (): Promise<string> => {
      const compiled = node.running?.evaluate?.(compile(code, this.#variables)) as CompiledLine;
      const [value] = (await compiled(this.#variables)) ?? [];
      this.#variables["_"] = value;
      return inspect(value);
    };
    node.wake(() => {
      evaluate().then(
        (text) => end(text, false),
        (error: unknown) => end(describeError(error), true),
      );
    }, -1);
    await moment.passUntil(() => {
      screen.flush();
      return outcome !== undefined;
    });
    const { text, isError } = outcome as NonNullable<typeof outcome>;
    (isError ? stderr : stdout).write(`${text}\n`);
    return Number(isError);
  }

  async converse(terminal: Terminal): Promise<number> {
    for (let code = ""; ;) {
      const input = await terminal.read(code === "" ? `${this.#parts.screen.place} > ` : "... ");
      if (input.type === "end" || (input.type === "line" && input.text.trim() === ".exit")) return 0;
      if (input.type === "interrupt") stdout.write("\n");
      code = input.type === "line" ? `${code}${input.text}\n` : "";
      if (code.trim() !== "" && isUnfinished(code)) continue;
      if (code.trim() !== "") await this.runLine(code, terminal);
      code = "";
    }
  }
}

/** A line runs as a module of its own, which a user may take for the scope of the program. */
function describeError(error: unknown): string {
  const text = `Uncaught ${error instanceof Error ? String(error) : inspect(error)}`;
  return /^Uncaught ReferenceError: \S+ is not defined$/.test(text) ? `${text}\n${ONLY_EXPORTS}` : text;
}

/** As in Node's REPL, a line in braces is an object if it can be one. */
function parseLine(code: string): { readonly source: string; readonly body: (Statement | ModuleDeclaration)[] } {
  const read = (source: string): ReturnType<typeof parseLine> => ({
    source,
    body: parse(source, { ecmaVersion: "latest", allowAwaitOutsideFunction: true }).body,
  });
  try {
    return read(/^\s*\{/.test(code) ? `(${code})` : code);
  } catch {
    return read(code);
  }
}

function isUnfinished(code: string): boolean {
  try {
    parseLine(code);
    return false;
  } catch (error) {
    const { pos, message } = error as { readonly pos: number; readonly message: string };
    return pos >= code.trimEnd().length || /^Unterminated (template|comment)/.test(message);
  }
}

/** A module that exports the line as a function. Its declarations become assignments to `variables`, so that they outlive it. */
function compile(code: string, variables: Record<string, unknown>): string {
  const { source, body } = parseLine(code);
  const quote = ({ start, end }: { start: number; end: number }): string => source.slice(start, end);
  const statements = body.map((statement, i) => {
    if (statement.type === "FunctionDeclaration" || statement.type === "ClassDeclaration") {
      variables[statement.id.name] = undefined;
      return `${statement.id.name} = ${quote(statement)};`;
    }
    if (statement.type === "VariableDeclaration") {
      for (const name of statement.declarations.flatMap(({ id }) => listNames(id))) variables[name] ??= undefined;
      return statement.declarations.map((declaration) => `(${quote(declaration)});`).join("");
    }
    const isResult = statement.type === "ExpressionStatement" && i === body.length - 1;
    return isResult ? `return [(${quote(statement.expression)})];` : `${quote(statement)};`;
  });
  return `module.exports = async function () { with (arguments[0]) {\n${statements.join("\n")}\n} };`;
}

function listNames(pattern: Pattern | null): string[] {
  if (pattern === null || pattern.type === "MemberExpression") return [];
  switch (pattern.type) {
    case "Identifier":
      return [pattern.name];
    case "ObjectPattern":
      return pattern.properties.flatMap((part) => listNames(part.type === "Property" ? part.value : part));
    case "ArrayPattern":
      return pattern.elements.flatMap(listNames);
    case "RestElement":
      return listNames(pattern.argument);
    case "AssignmentPattern":
      return listNames(pattern.left);
  }
}
