// The program `http-stub`: an outside API with fixed routes. A request takes effect when it arrives.
import { FaultlineError } from "../../../ports/errors.ts";
import type { NodeEnv, Program, RunningProgram } from "../../../ports/node.ts";
import type { Message } from "../../../ports/transport.ts";
import { formatExactJson } from "../../../data/exact-json.ts";
import type { Plain } from "../../../data/plain.ts";
import { getHeader } from "../parser.ts";
import { serveHttp, type Request, type Response, type ServerConnection } from "../server-connection.ts";
import { createUuid, fillHeaders, fillText, fillValue, type Scope } from "../values.ts";
import type { HeaderList } from "../wire.ts";
import { parseMilliseconds } from "../workload/request.ts";
import { TROUBLE_POINT, type Trouble, type TroubleCommand } from "./commands.ts";
import { openLedger, Received, type Ledger } from "./ledger.ts";
import { DEFAULT_STATUS, HTTP_PORTS, Router, type Match, type StubConfig } from "./routes.ts";
import { openStubStore } from "./store.ts";
import type { Store } from "../../../lab/pack/store.ts";
import { encodeUtf8 } from "../../../data/utf8.ts";

export interface RunningStub extends RunningProgram {
  openStore(): Store;
}

export const stubServer: Program<StubConfig> = {
  name: "http-stub",
  ambient: "refuse",
  start(env, config) {
    const stub = new Stub(env, config);
    serveHttp(env, [config.port ?? HTTP_PORTS].flat(), (request, connection) => stub.handle(request, connection));
    const running: RunningStub = {
      control: (command) => stub.control(command),
      openStore: () => openStubStore(openLedger(env, config), Object.keys(config.routes ?? {})),
    };
    return running;
  },
};

class Stub {
  readonly #env: NodeEnv;
  readonly #router: Router;
  readonly #ledger: Ledger;
  readonly #troubles = new Map<string, TroubleCommand>();

  constructor(env: NodeEnv, config: StubConfig) {
    this.#env = env;
    this.#router = new Router(config.routes ?? {});
    this.#ledger = openLedger(env, config);
  }

  control(message: Message): void {
    const { type } = message;
    if (!type.startsWith("stub.") || typeof message["sharePpm"] !== "number")
      throw new FaultlineError("HTTP_STUB_ORDER", `http-stub has no order "${type}"; use its faults.`, { order: type });
    if (message["sharePpm"] === 0) this.#troubles.delete(type);
    else this.#troubles.set(type, message as unknown as TroubleCommand);
  }

  handle(request: Request, connection: ServerConnection): void {
    const { observer, timers } = this.#env;
    const { method, target } = request.head;
    const [path = ""] = target.split("?");
    const call = { peer: connection.socket.peer, port: connection.socket.peerPort };
    const match = this.#router.find(method, path);
    if (match === undefined) {
      const route = `${method} ${path}`;
      observer.point("stub.unknown-route", { route, peer: call.peer });
      observer.point("call.replayed", call);
      connection.respond(createError(404, `${this.#env.id} has no route ${route}`));
      return;
    }
    const { name: route, spec } = match;
    const refusal = this.#refuse(route);
    const header = spec.idempotencyKey?.toLowerCase();
    const given = header === undefined ? "" : (getHeader(request.head, header) ?? "");
    const key = given === "" ? undefined : `${method} ${path} ${given}`;
    const earlier = refusal ?? (key === undefined ? undefined : this.#ledger.answers.get(key));
    const received = new Received(match, request);
    const response = earlier ?? this.#createResponse(match, received);
    const hasEffect = earlier === undefined && response.status < 400;
    if (hasEffect) this.#ledger.effects.push(received);
    if (hasEffect && key !== undefined) this.#ledger.answers.set(key, response);
    observer.point(hasEffect ? "call.effect" : "call.replayed", { ...call, route });
    const loss = refusal === undefined ? this.#draw("no-answer", route) : undefined;
    const takesMs = refusal === undefined ? parseMilliseconds(spec.takes, 0) : 0;
    const delayMs = takesMs + (this.#draw("slow", route)?.byMs ?? 0);
    const answer = (): void => {
      if (loss === undefined) connection.respond(response);
      else if (loss.hangs !== true) connection.reset();
    };
    if (delayMs === 0) answer();
    else timers.create("answer", answer).arm(delayMs);
  }

  #refuse(route: string): Response | undefined {
    const limit = this.#draw("rate-limit", route);
    if (limit !== undefined)
      return createError(429, "too many requests", [["retry-after", `${limit.retryAfterSeconds ?? 1}`]]);
    const errors = this.#draw("errors", route);
    return errors === undefined ? undefined : createError(errors.status ?? 500, "injected error");
  }

  /** Returns the command of this trouble that hits a request, if one does. */
  #draw(trouble: Trouble, route: string): TroubleCommand | undefined {
    for (const command of this.#troubles.values()) {
      if (command.trouble !== trouble || (command.route !== "" && command.route !== route)) continue;
      if (this.#env.random.integer(0, 999_999) >= command.sharePpm) continue;
      this.#env.observer.point(TROUBLE_POINT, { type: command.type });
      return command;
    }
    return undefined;
  }

  #createResponse({ name, spec, parameters }: Match, received: Received): Response {
    const { random } = this.#env;
    const n = (this.#ledger.counts.get(name) ?? 0) + 1;
    this.#ledger.counts.set(name, n);
    let uuid: string | undefined;
    const lookUp = (key: string): Plain | undefined => {
      if (parameters.has(key) || (key !== "n" && key !== "uuid")) return received.select(key);
      return key === "n" ? n : (uuid ??= createUuid(random));
    };
    const scope: Scope = { random, lookUp };
    const { json, body = "", status = DEFAULT_STATUS } = spec;
    const text = json === undefined ? fillText(body, scope) : formatExactJson(fillValue(json, scope));
    const headers = new Map<string, string>();
    if (text !== "") headers.set("content-type", json === undefined ? "text/plain; charset=utf-8" : "application/json");
    for (const [key, value] of fillHeaders(spec.headers, scope)) headers.set(key, encodeUtf8(value));
    return { status, headers: [...headers], body: encodeUtf8(text) };
  }
}

function createError(status: number, error: string, headers: HeaderList = []): Response {
  return { status, headers: [["content-type", "application/json"], ...headers], body: JSON.stringify({ error }) };
}
