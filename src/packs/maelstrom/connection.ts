// Requests of one client, and the check of their answers.
import type { NodeEnv } from "../../ports/node.ts";
import type { Plain } from "../../data/plain.ts";
import { DEFINITE_CODES, quote, reportBreach, toEnvelope, toMessage, type Body } from "./messages.ts";

/** An answer of the type `error`. A session reads `definite`. */
export class ErrorAnswer extends Error {
  readonly code: number;
  readonly definite: boolean;

  constructor(code: number, text: Plain | undefined) {
    super(typeof text === "string" && text !== "" ? `error ${code}: ${text}` : `error ${code}`);
    this.code = code;
    this.definite = DEFINITE_CODES.includes(code);
  }
}

/** The field of an answer that carries its result. */
export interface ResultField<Result> {
  readonly name: string;
  /** Continues "expected NAME with": `a list`. */
  readonly expected: string;
  /** @returns `undefined` for a value of another shape. */
  readonly parse: (value: Plain) => Result | undefined;
}

export class Connection {
  /** The receiver of its requests. */
  node = "";
  readonly #env: NodeEnv;
  /** The latest request. The answer to an earlier one, which has timed out, is ignored. */
  #awaited: { readonly id: number; readonly take: (answer: Body) => void } | undefined;
  #lastId = 0;
  #hasBreached = false;

  constructor(env: NodeEnv) {
    this.#env = env;
    env.transport.subscribe((from, message) => {
      const { body } = toEnvelope(from, message);
      const awaited = this.#awaited;
      if (typeof body["in_reply_to"] !== "number") {
        const problem = `sent ${env.id} a message without a number in "in_reply_to"`;
        this.#breach(from, { problem, expected: "the msg_id of the client's request", body });
      } else if (body["in_reply_to"] === awaited?.id) {
        this.#awaited = undefined;
        awaited.take(body);
      }
    });
  }

  /** @throws {ErrorAnswer} for an error. An answer that breaks the protocol leaves the effect of the request unknown. */
  async send(request: Body): Promise<Body> {
    const id = ++this.#lastId;
    const answer = await new Promise<Body>((take) => {
      this.#awaited = { id, take };
      const { id: src, transport } = this.#env;
      transport.send(this.node, toMessage(src, { src, body: { ...request, msg_id: id } }));
    });
    const { type, code, text } = answer;
    const okType = `${request["type"] as string}_ok`;
    if (type === okType) return answer;
    if (type !== "error") return this.#refuse(request, answer, `the type ${okType} or error`);
    if (typeof code !== "number") return this.#refuse(request, answer, 'an integer in "code"');
    throw new ErrorAnswer(code, text);
  }

  /** Sends a request, and returns one field of its answer. */
  async ask<Result>(request: Body, field: ResultField<Result>): Promise<Result> {
    const answer = await this.send(request);
    const value = answer[field.name];
    const result = value === undefined ? undefined : field.parse(value);
    return result === undefined ? this.#refuse(request, answer, `${field.expected} in "${field.name}"`) : result;
  }

  #refuse(request: Body, body: Body, expected: string): never {
    this.#breach(this.node, { problem: `gave a wrong answer to ${quote(request)}`, expected, body });
    throw new Error(`a wrong answer; expected ${expected}`);
  }

  #breach(node: string, { body, ...breach }: { problem: string; expected: string; body: Body }): void {
    if (!this.#hasBreached) reportBreach(this.#env.observer, { node, ...breach, text: quote(body) });
    this.#hasBreached = true;
  }
}
