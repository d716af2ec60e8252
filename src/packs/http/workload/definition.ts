import type { z } from "zod";
import type { FinalKind } from "../../../lab/pack/pack.ts";
import { noConfig } from "../../../lab/pack/program.ts";
import type { Workload } from "../../../lab/pack/workload.ts";
import type { Program } from "../../../system/ports/node.ts";
import { HttpClient, type HttpClientConfig } from "./client.ts";
import { sendFinalRequest, type FinalRequestConfig } from "./final-request.ts";
import { finalFields, workloadFields } from "./steps.ts";
import { parseHttpUrl } from "./user-agent.ts";

/* eslint-disable @typescript-eslint/no-empty-object-type -- Declaration merging needs interfaces. */
declare module "../../../lab/scenario/client-schema.ts" {
  interface PackWorkloadKeys extends Partial<z.input<typeof workloadFields>> {}
  interface PackFinalKeys extends Partial<z.input<typeof finalFields>> {}
}
/* eslint-enable @typescript-eslint/no-empty-object-type */

const client: Program<HttpClientConfig> = {
  name: "http-client",
  ambient: "refuse",
  start(env, config) {
    new HttpClient(env, config).start();
    return {};
  },
};

const finalClient: Program<FinalRequestConfig> = {
  name: "http-request",
  ambient: "refuse",
  start(env, config) {
    sendFinalRequest(env, config);
    return {};
  },
};

export const httpWorkload: Workload = {
  name: "http",
  program: client,
  config: noConfig,
  fields: workloadFields,
  history: "register",
  hostOf: (target) => parseHttpUrl(target)?.hostname,
  states: { request: ["ok", "failed"] },
  reportsEnd: true,
  waits: true,
};

export const finalRequest: FinalKind = { key: "request", fields: finalFields, program: finalClient };
