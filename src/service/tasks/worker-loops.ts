import type { AnyNode } from "acorn";
import { parse } from "../../sim/node/loader/acorn.ts";

/** A place inside a worker loop. */
export interface LoopPlace {
  /** Offset of the loop. */
  readonly loop: number;
  /** Its row, from 1. */
  readonly row: number;
  /** Offset of the statement, which only grows within one round. An inner loop counts as one statement. */
  readonly position: number;
}

const LOOP = /^(For|ForIn|ForOf|While|DoWhile)Statement$/;
const FUNCTION = /Function/;
const CONDITIONAL = /^(If|Switch)Statement$/;

/**
 * The loops of a file that run as long as their process does: `for (;;)`, `while (isRunning)` and `for await`. A loop that retries,
 * counts or waits for a result is part of one piece of work.
 */
export class WorkerLoops {
  readonly #program: AnyNode | undefined;
  readonly #rowStarts = [0];
  readonly #places = new Map<number, LoopPlace | undefined>();

  constructor(code: string) {
    this.#program = /\b(for|while)\b/.test(code) ? parseAnyFormat(code) : undefined;
    for (const { index, 0: end } of code.matchAll(/\r\n?|[\n\u2028\u2029]/g)) this.#rowStarts.push(index + end.length);
  }

  /** Finds the outermost worker loop around a place, within its function. */
  find(row: number, column: number): LoopPlace | undefined {
    const offset = (this.#rowStarts[row - 1] ?? 0) + column;
    if (!this.#places.has(offset)) this.#places.set(offset, this.#search(offset));
    return this.#places.get(offset);
  }

  #search(offset: number): LoopPlace | undefined {
    let path: AnyNode[] = [];
    for (
      let node = this.#program;
      node;
      node = listChildren(node).find((one) => one.start <= offset && offset < one.end)
    )
      path = FUNCTION.test(node.type) ? [] : [...path, node];
    const loop = path.find(isWorkerLoop);
    if (loop === undefined) return undefined;
    const inner = path.slice(path.indexOf(loop) + 1);
    const statement =
      inner.find(({ type }) => LOOP.test(type)) ?? inner.findLast(({ type }) => /Statement|Declaration/.test(type));
    const row = this.#rowStarts.findLastIndex((start) => start <= loop.start) + 1;
    return { loop: loop.start, row, position: (statement ?? loop).start };
  }
}

function parseAnyFormat(code: string): AnyNode | undefined {
  for (const sourceType of ["module", "script"] as const) {
    try {
      return parse(code, { ecmaVersion: "latest", sourceType, allowReturnOutsideFunction: true });
    } catch {
      // The other format may fit.
    }
  }
  return undefined;
}

function listChildren(node: AnyNode): AnyNode[] {
  return Object.values(node)
    .flat()
    .filter((value): value is AnyNode => typeof (value as Partial<AnyNode> | null)?.type === "string");
}

function isWorkerLoop(node: AnyNode): boolean {
  if (node.type === "ForOfStatement") return node.await && !endsWithResult(node.body);
  if (node.type !== "ForStatement" && node.type !== "WhileStatement" && node.type !== "DoWhileStatement") return false;
  return (!node.test || isLasting(node.test)) && !endsWithResult(node.body);
}

/** True for a constant, a flag, a deadline, or the next piece of work. */
function isLasting(test: AnyNode): boolean {
  if (test.type === "LogicalExpression") return isLasting(test.left) && isLasting(test.right);
  if (test.type === "UnaryExpression") return test.argument.type !== "AwaitExpression" && isLasting(test.argument);
  if (test.type !== "BinaryExpression") return true;
  return [test.left, test.right].some(({ type }) => type === "CallExpression" || type === "AssignmentExpression");
}

/** True if the body returns a value, or leaves the loop whenever nothing throws. */
function endsWithResult(node: AnyNode, isCertain = true): boolean {
  if (FUNCTION.test(node.type)) return false;
  if (node.type === "ReturnStatement") return isCertain || Boolean(node.argument);
  if (node.type === "BreakStatement") return isCertain;
  const isBranch = CONDITIONAL.test(node.type) || LOOP.test(node.type) || node.type === "CatchClause";
  return listChildren(node).some((child) => endsWithResult(child, isCertain && !isBranch));
}
