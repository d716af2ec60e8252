import type { ClientRequest } from "node:http";
import type { Clock } from "../../../../ports/clock.ts";
import { passThrough, type ApiModule, type Original, type Shim } from "../shim.ts";
import { globalAgents, requestWithOwnAgent } from "./global-agents.ts";
import { http } from "./modules.ts";
import { OpenParsers, watchRequests } from "./request-deadlines.ts";
import { RequestWatch } from "./request-watch.ts";

/** `http` and `https`: Node's own code, over the node's sockets and clock. */
export const httpApi: ApiModule = (process) => {
  const parsers = new OpenParsers(process);
  const watched = (request: Shim): Shim => {
    return (args, original, self) =>
      (request(args, original, self) as ClientRequest).once("socket", (socket) => {
        parsers.watch(socket);
      });
  };
  const request = watched(requestWithOwnAgent);
  const dates = new DateHeader(process.env.clock);
  let handlers: RequestWatch | undefined;
  process.beforeListen.push((server) => {
    (handlers ??= new RequestWatch(process)).watch(server);
    watchRequests(process, server, parsers);
  });
  return {
    "node:http.request": request,
    "node:http.get": (args, original, self) => {
      const sent = request(args, original, self) as ClientRequest;
      sent.end();
      return sent;
    },
    "node:http.createServer": passThrough,
    "node:https.request": watched(passThrough),
    "node:https.get": watched(passThrough),
    "node:https.createServer": passThrough,
    "node:http.OutgoingMessage._storeHeader": (args, original, self) => {
      const stored = dates.store(args, original, self);
      handlers?.onHead(self as object);
      return stored;
    },
    ...globalAgents(process),
  };
};

/** Headers as they reach `_storeHeader`: by name, as a flat list, as pairs, or the message's own store. */
type Headers = Record<string, unknown> | readonly unknown[] | null | undefined;

interface Message {
  sendDate: boolean;
  readonly [key: symbol]: unknown;
}

/** Where a message keeps headers that were set one by one, each as `[name, value]`. */
const STORE = Object.getOwnPropertySymbols(Reflect.construct(http.ServerResponse, [{ method: "GET" }])).find(
  ({ description }) => description === "kOutHeaders",
) as symbol;

const isDate = (name: unknown): boolean => typeof name === "string" && name.length === 4 && /^date$/i.test(name);

/** Sets the `Date` header from the node's clock. Node.js would cache the real time with a real timer. */
class DateHeader {
  readonly #clock: Clock;
  #second = Number.NaN;
  #text = "";

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Shim of `OutgoingMessage.prototype._storeHeader(firstLine, headers)`. */
  store([firstLine, headers]: readonly unknown[], original: Original, self: unknown): unknown {
    const message = self as Message;
    if (!message.sendDate) return Reflect.apply(original, self, [firstLine, headers]);
    const given = headers as Headers;
    if (given !== undefined && given !== null && given === message[STORE]) {
      const store = given as Record<string, unknown>;
      if ("date" in store) return Reflect.apply(original, self, [firstLine, headers]);
      store["date"] = ["Date", this.#now()];
      try {
        return Reflect.apply(original, self, [firstLine, headers]);
      } finally {
        Reflect.deleteProperty(store, "date");
      }
    }
    return Reflect.apply(original, self, [firstLine, this.#withDate(given ?? {})]);
  }

  #withDate(headers: NonNullable<Headers>): NonNullable<Headers> {
    if (!Array.isArray(headers)) {
      const named = headers as Record<string, unknown>;
      return Object.keys(named).some(isDate) ? named : { ...named, Date: this.#now() };
    }
    const list = headers as readonly unknown[];
    const arePairs = Array.isArray(list[0]);
    const names = arePairs ? list.map((pair) => (pair as readonly unknown[])[0]) : list.filter((_, i) => i % 2 === 0);
    if (names.some(isDate)) return list;
    return arePairs ? [...list, ["Date", this.#now()]] : [...list, "Date", this.#now()];
  }

  #now(): string {
    const wall = this.#clock.wall();
    const second = Math.floor(wall / 1_000);
    if (second !== this.#second) {
      this.#second = second;
      this.#text = new Date(wall).toUTCString();
    }
    return this.#text;
  }
}
