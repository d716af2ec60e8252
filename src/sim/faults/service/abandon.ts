import { z } from "zod";
import { defineFault } from "../define-fault.ts";
import { watchPoints } from "./services.ts";
import { durationSchema } from "../units.ts";

export const abandon = defineFault({
  kind: "abandon",
  family: "services",
  about:
    "Lets the clients of each `http` workload send extra requests and hang up before the answers, as users do who reload a slow page. Each extra request repeats the latest request of a step. A GET or HEAD is sent whole. A request with a body breaks off in the middle of that body, and any other request is left out. The usual load goes on.",
  touches: "An extra request.",
  examples: ["{ kind: abandon, requests: 300, every: 30ms, at: 5s }"],
  on: "own-fields",
  fields: {
    requests: z.int().min(1).max(100_000).default(300).describe("Number of requests, by all clients together."),
    every: durationSchema({ min: 1_000 }).prefault("30ms").describe("Time between two of these requests."),
  },
  endsItself: true,
  start: ({ cluster, spec, touch, after, finish }) => {
    // A client rejoins the queue by sending its request, so clients that cannot do that are asked only once.
    const queue = cluster.nodes.filter(({ role }) => role === "client");
    let sent = 0;
    const askNext = (): void => {
      const client = queue.shift();
      if (client === undefined || sent >= spec.requests) return finish();
      client.control({ type: "workload.abandon" });
      after(spec.every, askNext);
    };
    after(0, askNext);
    return watchPoints(cluster, "client.abandons", ({ node }) => {
      queue.push(cluster.node(node));
      sent++;
      touch();
    });
  },
  disturbs: "everybody",
  begins: ({ field }) => `Clients begin to abandon ${field("requests")} extra requests.`,
  ends: () => "The clients abandon no more requests.",
  draws: "Only the clients of an `http` workload can do it. The incidents of a service include it.",
});
