import { markShown, type ProxyNode, standingOn } from "../../components/proxy/proxy-node.ts";
import { FORWARDED_HEADER } from "../../components/proxy/proxy-answer.ts";
import { type ProxyConfig, resolveProxyConfig } from "../../components/proxy/proxy-config.ts";
import { ReadYourWritesProxy } from "../../components/proxy/read-your-writes-proxy.ts";
import { type NodeEnv, nodeId, type NodeId, type Program, type RunningProgram } from "../../ports/node.ts";
import { type HaNodeConfig, storedHaNodeConfig } from "../ha-node/config.ts";
import { type HaNodeFacts, startHaNode } from "../ha-node/ha-node.ts";
import { type SettingKinds, settingsTaken } from "../settings-taken.ts";
import { type HttpAnswer, HttpReceiver, HttpSender } from "./http-messages.ts";
import { KvApp } from "./kv-app.ts";
import { headerOf, type HttpHop, type HttpRequest, type HttpResponse } from "./protocol.ts";

/**
 * The program `ryw-proxy`: an `ha-node` whose replicas follow its primary, with a web application on its key-value
 * store and the read-your-writes proxy in front.
 */
export const rywProxy: Program<RywProxyConfig> = {
  name: "ryw-proxy",
  ambient: "refuse",
  resolve: ({ proxy = {}, ...own }) => ({
    ...storedHaNodeConfig({ ...own, durability: "async" }),
    proxy: { ...resolveProxyConfig(proxy), ...proxy },
  }),
  start(env: NodeEnv, config: RywProxyConfig): RunningProgram {
    const { proxy = {}, ...own } = config;
    const settings = settingsTaken('"proxy" of ryw-proxy', proxy, PROXY_SETTINGS);
    const { facts, ...running } = startHaNode(env, { ...own, durability: "async" });
    new KvApp(env);
    new MessageProxy({ env, node: proxyNode(env, facts), config: settings });
    return running;
  },
};

function proxyNode({ id }: NodeEnv, facts: HaNodeFacts): ProxyNode {
  return {
    id,
    get isPrimary() {
      return facts.isPrimary;
    },
    get epoch() {
      return facts.epoch;
    },
    get lagMs() {
      return facts.replication?.lagMs ?? Infinity;
    },
    primary: () => (facts.leader === "" ? undefined : facts.leader),
    position: () => (facts.replication === undefined ? undefined : markShown(facts.replication.database)),
    standing: (mark) => (facts.replication === undefined ? "behind" : standingOn(facts.replication.database, mark)),
  };
}

/** Configuration of a `ryw-proxy`: that of its `ha-node`, whose replicas always follow, and of the proxy before it. */
export interface RywProxyConfig extends Omit<HaNodeConfig, "durability" | "guard"> {
  readonly proxy?: ProxyConfig;
}

/** Kinds of the proxy's settings, checked before the node starts. */
export const PROXY_SETTINGS: SettingKinds<ProxyConfig> = {
  passthrough: "known",
  alwaysForward: "known",
  onReplica: ["forward", "fly-replay"],
  monotonicReads: "known",
  readTimeoutMs: "ms",
  primaryTimeoutMs: "ms",
  upstreamTimeoutMs: "ms",
  pollMs: "ms",
  lagMaxMs: "ms",
};

/** A {@link ReadYourWritesProxy} by messages, before the application on the same node, which answers requests of the hop `target`. */
export class MessageProxy {
  readonly #proxy: ReadYourWritesProxy;
  readonly #sender: HttpSender;
  readonly #id: NodeId;

  constructor(options: { readonly env: NodeEnv; readonly node: ProxyNode; readonly config?: ProxyConfig }) {
    const { env, node, config = {} } = options;
    const { id, transport, timers, clock, observer } = env;
    this.#id = id;
    this.#proxy = new ReadYourWritesProxy({ node, clock, timers, observer, config });
    this.#sender = new HttpSender({ transport, timers, id });
    new HttpReceiver({ transport, hops: ["client", "primary"], handle: (request) => this.#serve(request) });
  }

  async #serve(request: HttpRequest): Promise<HttpAnswer> {
    const { method, path, headers } = request;
    const asked = {
      method,
      path: path.replace(/\?.*$/s, ""),
      cookies: headerOf(headers, "cookie"),
      forwardedBy: headerOf(headers, FORWARDED_HEADER),
    };
    const answer = await this.#proxy.handle(asked, {
      target: (signal) => this.#ask(this.#id, "target", request, signal),
      primary: (name, signal) => {
        const forwarded: HttpRequest = { ...request, headers: [...headers, [FORWARDED_HEADER, this.#id]] };
        return this.#ask(nodeId(name), "primary", forwarded, signal);
      },
    });
    if (answer.kind === "own") {
      const { status, headers: own, body } = answer;
      return { status, headers: Object.entries(own), body: method === "HEAD" ? "" : body };
    }
    const { response, setCookie } = answer;
    const { status, body } = response.message;
    const added: HttpAnswer["headers"] = setCookie === "" ? [] : [["set-cookie", setCookie]];
    return { status, headers: [...response.message.headers, ...added], body };
  }

  async #ask(
    to: NodeId,
    hop: HttpHop,
    request: HttpRequest,
    signal: AbortSignal,
  ): Promise<{ readonly status: number; readonly message: HttpResponse; discard(): void }> {
    const message = await this.#sender.send(to, { ...request, hop }, signal);
    return { status: message.status, message, discard: () => undefined };
  }
}
