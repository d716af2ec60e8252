import type { Call } from "../../trace/calls/call.ts";
import { MessageTracker } from "../../trace/calls/message-tracker.ts";
import { CallTracker } from "../../trace/calls/tracker.ts";
import type { Decoder } from "../../trace/decoder.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Plain } from "../../data/plain.ts";
import { isSecretName } from "../../text/secrets/names.ts";
import type { Secrets } from "../../text/secrets/secrets.ts";

/** Learns the secrets that calls, messages and printed lines name, during a run or from its records. */
export class SecretWatcher {
  readonly listeners: readonly TraceListener[];
  readonly messages: MessageTracker;
  readonly #secrets: Secrets;
  /** By connection. The body of an answer follows it, so a call is read when its connection is used again. */
  readonly #unread = new Map<string, Call[]>();

  constructor(secrets: Secrets, decoders: readonly Decoder[]) {
    this.#secrets = secrets;
    const tracker = new CallTracker(decoders);
    tracker.listen((call, phase) => {
      if (phase !== "sent") return;
      const key = `${call.from} ${call.port}`;
      const calls = this.#unread.get(key) ?? [];
      while (calls[0] !== undefined && hasEnded(calls[0])) this.#learnCall(calls.shift() as Call);
      calls.push(call);
      this.#unread.set(key, calls);
    });
    const lines: TraceListener = {
      triggers: ["point:stdout", "point:stderr"],
      on(record) {
        if (record.kind === "point") secrets.learn(String(record.fields["text"] ?? ""));
      },
    };
    this.messages = new MessageTracker(decoders);
    this.messages.listen(({ name, body }, phase) => {
      if (phase === "sent") secrets.learnData(body, name);
    });
    this.listeners = [tracker, this.messages, lines];
  }

  /** @returns The secrets, with those of all calls so far. */
  flush(): Secrets {
    for (const [key, calls] of this.#unread) {
      for (const call of calls) this.#learnCall(call);
      if (calls.every(hasEnded)) this.#unread.delete(key);
    }
    return this.#secrets;
  }

  #learnCall({ request, answered }: Call): void {
    this.#secrets.learn(request.summary ?? request.operation);
    this.#learnData(request.details, "");
    this.#learnData(answered?.details, "");
    for (const { name, value } of request.findSecrets?.(answered) ?? [])
      if (name === undefined || isSecretName(name)) this.#secrets.addCredentials(value);
  }

  #learnData(data: Plain | undefined, name: string): void {
    if (typeof data === "string") {
      if (isSecretName(name)) this.#secrets.addCredentials(data);
      this.#secrets.learn(data);
    } else if (typeof data === "object" && data !== null)
      for (const [key, value] of Object.entries(data)) this.#learnData(value, key);
  }
}

function hasEnded({ returned, lost }: Call): boolean {
  return returned !== undefined || lost !== undefined;
}
