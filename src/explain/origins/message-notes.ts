// The code behind each message of a program, also where no decoder knows its protocol: answers, datagrams, and connections that never open.
import type { Shim } from "../../sim/node/api/shim.ts";
import type { ProcessShims } from "../../sim/node/api/shims.ts";
import { sandbox } from "../../sim/node/patches/sandbox.ts";
import { getOrAdd } from "../../trace/maps.ts";
import type { MessageOrigin, SourceLine } from "../../trace/origins.ts";
import type { RecordId, SentRecord } from "../../trace/record.ts";
import { flow } from "./flow.ts";
import type { ProjectSources } from "./project-code.ts";
import { isOwn, type CodeFrame } from "./scope.ts";

const FRAMES_MAX = 6;

export class MessageNotes {
  readonly #code: ProjectSources;
  readonly #byStack = new Map<string, { readonly stack: SourceLine[]; readonly records: RecordId[] }>();

  constructor(code: ProjectSources) {
    this.#code = code;
  }

  /** Called while the message is sent. A segment that TCP sends later, or again, has no frames of the project. */
  note({ id, node, type }: SentRecord): void {
    if (sandbox.node !== node) return;
    const frames = this.#findFrames(type).filter(isOwn);
    if (frames.length === 0) return;
    const stack = frames.slice(0, FRAMES_MAX).map(({ source }) => source);
    const name = stack.map(({ file, line }) => `${line} ${file}`).join("\n");
    getOrAdd(this.#byStack, name, () => ({ stack, records: [] })).records.push(id);
  }

  #findFrames(type: string): readonly CodeFrame[] {
    const { isInFetch = false, entry = [], sender = [] } = flow.scope;
    if (type === "tcp.data") return isInFetch ? entry : this.#code.readFrames();
    if (type === "tcp.connect") return isInFetch ? entry : sender;
    return type === "udp.datagram" ? sender : [];
  }

  list(): MessageOrigin[] {
    return [...this.#byStack.values()];
  }
}

/** Makes a call whose message may leave in a later event, and keeps the caller's frames for it. */
export function sendFromHere(code: ProjectSources, call: () => unknown): unknown {
  return flow.scope.isInFetch === true ? call() : flow.enterScope({ ...flow.scope, sender: code.readFrames() }, call);
}

export function followConnects(shims: ProcessShims, code: ProjectSources): void {
  const api = "node:net.Socket.connect";
  const shim = shims.find(api) as Shim;
  shims.add({ [api]: (args, original, self) => sendFromHere(code, () => shim(args, original, self)) });
}
