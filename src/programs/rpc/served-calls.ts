import type { NodeId } from "../../ports/node.ts";
import type { RpcReply, RpcRequest } from "./protocol.ts";

/** Answers remembered for each life of a caller, and lives for each caller: a message of one before the last may still be on its way. */
const ANSWERS_MAX = 1_024;
const LIVES_MAX = 4;

/** Calls of one life of a caller. */
interface Life {
  /** Answers by number of the call; `undefined` while it is being handled. */
  readonly answers: Map<number, RpcReply | undefined>;
  /** Calls up to this number that are not among the answers are forgotten. */
  forgotten: number;
}

/** Lets each call be handled once in the life of this process, however often its request arrives. */
export class ServedCalls {
  readonly #callers = new Map<NodeId, Map<number, Life>>();

  /** @returns `new` for a call to be handled, else its answer; `undefined` while there is none, or none any more. */
  begin(from: NodeId, { life: id, call }: RpcRequest): "new" | RpcReply | undefined {
    const life = this.#lifeOf(from, id);
    const { answers } = life;
    if (answers.has(call)) return answers.get(call);
    if (call <= life.forgotten) return undefined;
    answers.set(call, undefined);
    if (answers.size > ANSWERS_MAX) life.forgotten = Math.max(life.forgotten, dropFirst(answers));
    return "new";
  }

  end(from: NodeId, reply: RpcReply): void {
    const answers = this.#callers.get(from)?.get(reply.life)?.answers;
    if (answers?.has(reply.call) === true) answers.set(reply.call, reply);
  }

  #lifeOf(from: NodeId, id: number): Life {
    let lives = this.#callers.get(from);
    if (lives === undefined) this.#callers.set(from, (lives = new Map<number, Life>()));
    let life = lives.get(id);
    if (life !== undefined) return life;
    lives.set(id, (life = { answers: new Map<number, RpcReply | undefined>(), forgotten: 0 }));
    if (lives.size > LIVES_MAX) dropFirst(lives);
    return life;
  }
}

function dropFirst(map: Map<number, unknown>): number {
  const [first = 0] = map.keys();
  map.delete(first);
  return first;
}
