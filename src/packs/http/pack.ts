import type { Pack } from "../../lab/pack/pack.ts";
import { httpDecoder } from "./decoder.ts";
import { httpStub, loadBalancer } from "./programs.ts";
import { stubErrors, stubNoAnswer, stubRateLimit, stubSlow } from "./stub/faults.ts";
import { finalRequest, httpWorkload } from "./workload/definition.ts";
import { SHORTFALL_POINT } from "./workload/shortfall.ts";

const NARRATED = ["http-client", httpStub.name, loadBalancer.name];

/** HTTP/1.1 between services: clients, a stub for outside APIs, and a load balancer. */
export const http: Pack = {
  name: "http",
  programs: [httpStub, loadBalancer],
  workloads: [httpWorkload],
  finals: [finalRequest],
  faults: [stubErrors, stubRateLimit, stubSlow, stubNoAnswer],
  decoders: [httpDecoder],
  drivers: async () => (await import("./drivers.ts")).HTTP_DRIVERS,
  notes: {
    [SHORTFALL_POINT]: ({ fields }) => String(fields["text"]),
    "stub.unknown-route": ({ node, fields }) =>
      `${node} has no route ${String(fields["route"])}, and answered with 404. Add it to its "routes".`,
  },
  story: async ({ log, nodes }) =>
    nodes.some(({ program }) => NARRATED.includes(program))
      ? new (await import("./story.ts")).HttpStory(log, nodes)
      : { triggers: [], on: () => undefined },
};
