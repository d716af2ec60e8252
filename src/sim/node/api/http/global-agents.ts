// Each process has global agents of its own, because a shared one would hand a connection of one node to another.

import type { Agent, AgentOptions, RequestOptions } from "node:http";
import { isStale } from "../net/idle-sockets.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Shim, Shims } from "../shim.ts";
import { http, https } from "./modules.ts";

/** Options of Node's own global agents. A test compares them with those of the running version. */
export const GLOBAL_AGENT: AgentOptions = { keepAlive: true, scheduling: "lifo", timeout: 5_000 };

/** Node.js would compare the timers of these sockets with the real clock. */
function dropStaleSockets({ freeSockets }: Agent): void {
  for (const name of Object.keys(freeSockets))
    for (const socket of freeSockets[name] ?? []) if (isStale(socket)) socket.destroy();
}

/** `globalAgent` of `http` and `https`, which a program may replace. */
export function globalAgents({ outside }: NodeProcess): Shims {
  const modules = { http, https };
  type Name = keyof typeof modules;
  const initial: Partial<Record<Name, Agent>> = {};
  const replaced: Partial<Record<Name, unknown>> = {};
  const findInitial = (name: Name): Agent => (initial[name] ??= new modules[name].Agent(GLOBAL_AGENT));
  const property = (name: Name): Shims => ({
    [`node:${name}.globalAgent`]: () => replaced[name] ?? findInitial(name),
    [`node:${name}.globalAgent =`]: ([agent]) => void (replaced[name] = agent),
  });
  return {
    ...property("http"),
    ...property("https"),
    // The real agents can still be reached: by `new ClientRequest`, and by a module that was loaded outside the nodes.
    "node:http.Agent.addRequest": (args, original, self) => {
      const name = self instanceof https.Agent ? "https" : "http";
      const isShared = self === outside(() => modules[name].globalAgent);
      const agent = isShared ? findInitial(name) : (self as Agent);
      if (isShared) Reflect.set(args[0] as object, "agent", agent);
      dropStaleSockets(agent);
      return Reflect.apply(original, agent, args);
    },
  };
}

/** `http.request(url, options, callback)`. Unlike `https.request`, it would not read its module's `globalAgent`. */
export const requestWithOwnAgent: Shim = ([first, second, third], original) => {
  if (typeof first !== "string" && !(first instanceof URL)) return original(withOwnAgent(first), second);
  return typeof second === "function"
    ? original(first, withOwnAgent({}), second)
    : original(first, withOwnAgent(second), third);
};

function withOwnAgent(given: unknown): RequestOptions {
  const options = { ...(given as RequestOptions) };
  options._defaultAgent ??= http.globalAgent;
  return options;
}
