// HTTP/1.1 between services: clients, a stub for outside APIs, and a load balancer.
//
// An example. Two clients reach a stub through the balancer, and the stub is slow for two seconds:
//
//   nodes:
//     - { name: pay, program: http-stub, config: { routes: { POST /charges: { status: 201 } } } }
//     - { name: lb, program: load-balancer, config: { to: "pay:80" } }
//   workload: [{ kind: http, target: "http://lb", clients: 2, until: 5s, steps: [{ request: POST /charges, expect: 201 }] }]
//   faults: [{ kind: stub-slow, by: 300ms, at: 1s, for: 2s }]
//
// A *step* is one request of a client, and a *round* is one pass through its steps. A *stub* answers from a table of routes, and
// keeps a *ledger* of what took effect. A *call* is a request with its answer, which `decoder.ts` reads from any connection. The
// folder `list` offers the steps to `races`, and `websocket` reads the messages after an upgrade.
import { jsonLinesDecoder } from "./json-lines.ts";
import type { Pack } from "../../lab/pack/pack.ts";
import { formatDuration } from "../../text/units.ts";
import { IDLE_POINT } from "./balancer/config.ts";
import { httpDecoder } from "./decoder.ts";
import { httpStub, loadBalancer } from "./programs.ts";
import { stubErrors, stubNoAnswer, stubRateLimit, stubSlow } from "./stub/faults.ts";
import { finalReceived } from "./stub/final-received.ts";
import { STUB_INCIDENTS } from "./stub/incidents.ts";
import { webSocketDecoder } from "./websocket/decoder.ts";
import { finalRequest, httpWorkload } from "./workload/definition.ts";
import { describeShortfall, SHORTFALL_POINT } from "./workload/shortfall.ts";
import { SECURE_COOKIE_POINT } from "./workload/user-agent.ts";

const NARRATED = ["http-client", httpStub.name, loadBalancer.name];

/** HTTP/1.1 between services: clients, a stub for outside APIs, and a load balancer. */
export const http: Pack = {
  name: "http",
  programs: [httpStub, loadBalancer],
  workloads: [httpWorkload],
  finals: [finalRequest, finalReceived],
  faults: [stubErrors, stubRateLimit, stubSlow, stubNoAnswer],
  incidents: STUB_INCIDENTS,
  callErrors: { "http-stub": { kind: "stub-errors", node: "callee", status: 503, for: "50ms" } },
  decoders: [httpDecoder, webSocketDecoder, jsonLinesDecoder],
  drivers: async () => (await import("./drivers.ts")).HTTP_DRIVERS,
  scriptClient: async () => (await import("./script-client.ts")).scriptClient,
  page: { components: [{ name: "Load balancer", state: { key: "backend", words: { down: "out of service" } } }] },
  notes: {
    [SHORTFALL_POINT]: describeShortfall,
    [SECURE_COOKIE_POINT]: ({ fields }) =>
      `${String(fields["origin"])} set the cookie "${String(fields["name"])}" as Secure, so clients do not send it back over http. Use an https:// target, such as a load-balancer.`,
    [IDLE_POINT]: ({ node, fields }) => ({
      kind: "info",
      text: `${node} reuses a connection for ${formatDuration(Number(fields["idleMs"]) * 1_000)}, but its server closes it after ${formatDuration(Number(fields["serverIdleMs"]) * 1_000)}. A request at that moment gets a 502. Set the server's keepAliveTimeout above the balancer's "idle".`,
    }),
    "stub.unknown-route": ({ node, fields }) =>
      `${node} has no route ${String(fields["route"])}, and answered with 404. Add it to its "routes".`,
  },
  story: async ({ log, nodes }) =>
    nodes.some(({ program }) => NARRATED.includes(program))
      ? new (await import("./story.ts")).HttpStory(log, nodes)
      : { triggers: [], on: () => undefined },
};
