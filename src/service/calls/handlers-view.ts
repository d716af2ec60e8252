import { maskIds, type Call, type CallEvent } from "../../trace/calls/call.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros, PointRecord, TraceRecord } from "../../trace/record.ts";
import type { RunFacts } from "../../lab/checkers/facts.ts";
import { textOf } from "../../lab/checkers/views/fields.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { callsView, findGroup } from "../../lab/checkers/views/calls-view.ts";
import { faultLog, type FaultLog } from "../../lab/checkers/faults/fault-log.ts";

/** Longest time of an answer that waited for no event. */
export const PROMPT: Micros = 1_000_000;

/** The behaviour of one group of nodes for one kind of request. */
export interface Route {
  wasAnswered: boolean;
  /** It was answered within {@link PROMPT}, while no fault acted. */
  wasPrompt: boolean;
  /** It took longer, while no fault acted. */
  wasSlow: boolean;
  /** Most listeners that waited for its client to hang up. */
  listeners: number;
  /** Most such listeners of a request that was answered at once. */
  promptListeners: number;
  /** True if it changes nothing, as the decoder states. */
  isRead: boolean;
}

const NEW_ROUTE: Route = {
  wasAnswered: false,
  wasPrompt: false,
  wasSlow: false,
  listeners: 0,
  promptListeners: 0,
  isRead: false,
};

/** A request that an HTTP handler received. */
export interface Handled {
  readonly node: string;
  readonly operation: string;
  readonly route: Route;
  readonly begin: CallEvent;
  hangUp?: CallEvent;
}

/** The requests in the HTTP handlers of Node.js processes, and what they show about their routes. */
export class Handlers implements TraceListener {
  readonly triggers = ["point:request.*", "state:process"];
  /** Called when a handler has ended a request, or its process has ended. */
  readonly onEnd: ((request: Handled, time: Micros, hasDied: boolean) => void)[] = [];
  readonly #run: RunFacts;
  readonly #faults: FaultLog;
  /** By node and number. */
  readonly #open = new Map<string, Map<unknown, Handled>>();
  /** By group and kind. */
  readonly #routes = new Map<string, Map<string, Route>>();

  /** The last call that has reached each node. */
  readonly #arrived = new Map<string, Call>();

  constructor(views: Views) {
    this.#run = views.run;
    this.#faults = views.of(faultLog);
    views.of(callsView).listen((call, phase) => {
      if (phase === "received") this.#arrived.set(call.to, call);
    });
  }

  listOpen(node?: string): Handled[] {
    const lists = node === undefined ? [...this.#open.values()] : [this.#open.get(node)];
    return lists.flatMap((requests) => [...(requests?.values() ?? [])]);
  }

  /** True if a route waits on purpose, as a long poll does: it was slow without a fault, or it listens for a hang-up. */
  isWaiting(node: string, operation: string): boolean {
    return this.#findRoute(node, operation).wasSlow || this.watchesClient(node, operation);
  }

  /** True if a route has more listeners for a hang-up than the server's middleware gives each route. */
  watchesClient(node: string, operation: string): boolean {
    const route = this.#findRoute(node, operation);
    const usual = this.listOtherRoutes(node, route);
    if (usual.length > 0) return usual.some(({ listeners }) => listeners < route.listeners);
    // Without a second route, the listeners of its own prompt answers count as middleware, unless it may be a long poll.
    return route.listeners > (route.isRead ? 0 : route.promptListeners);
  }

  /** The other routes of a node's group that answer without waiting. */
  listOtherRoutes(node: string, route: Route): Route[] {
    const routes = [...(this.#routes.get(findGroup(this.#run, node))?.values() ?? [])];
    return routes.filter((one) => one !== route && one.wasAnswered && !one.wasSlow);
  }

  on(record: TraceRecord): void {
    if (record.kind === "point") this.#onPoint(record);
    if (record.kind !== "state" || record.origin !== "world" || record.value !== "down") return;
    for (const request of this.listOpen(record.node)) this.#emitEnd(request, record.time, true);
    this.#open.delete(record.node);
  }

  #onPoint({ name, node, fields, time, id }: PointRecord): void {
    const open = this.#open.get(node) ?? new Map<unknown, Handled>();
    if (name === "request.begin" && typeof fields["operation"] === "string") {
      const operation = textOf(fields["operation"]);
      const route = this.#findRoute(node, operation);
      const { request } = this.#arrived.get(node) ?? {};
      if (request?.operation.startsWith(operation) === true) route.isRead = request.isRead === true;
      open.set(fields["id"], { node, operation, route, begin: { time, record: id } });
      this.#open.set(node, open);
      return;
    }
    const request = open.get(fields["id"]);
    if (request === undefined) return;
    const { route, begin } = request;
    route.listeners = Math.max(route.listeners, Number(fields["listeners"] ?? 0));
    if (name === "request.hang-up") request.hangUp = { time, record: id };
    if (name !== "request.end") return;
    open.delete(fields["id"]);
    route.wasAnswered = true;
    const isPrompt = time - begin.time <= PROMPT;
    if (isPrompt) route.promptListeners = Math.max(route.promptListeners, Number(fields["listeners"] ?? 0));
    if (!this.#faults.overlaps(begin.time, Math.min(time, begin.time + PROMPT))) {
      route.wasPrompt ||= isPrompt;
      // After a fault, a slow answer may be its consequence. One that its client did not wait for is no sign of a long poll.
      route.wasSlow ||=
        !isPrompt && request.hangUp === undefined && (!route.wasPrompt || !this.#faults.overlaps(0, begin.time));
    }
    this.#emitEnd(request, time, false);
  }

  #emitEnd(request: Handled, time: Micros, hasDied: boolean): void {
    for (const listener of this.onEnd) listener(request, time, hasDied);
  }

  #findRoute(node: string, operation: string): Route {
    const group = findGroup(this.#run, node);
    const kind = maskIds(operation.split("?", 1)[0] as string);
    const routes = this.#routes.get(group) ?? new Map<string, Route>();
    const route = routes.get(kind) ?? { ...NEW_ROUTE };
    this.#routes.set(group, routes.set(kind, route));
    return route;
  }
}

export const handlersView = defineView((views) => new Handlers(views));
