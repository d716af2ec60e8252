import type { FinalKind } from "../../../lab/pack/pack.ts";
import { noConfig } from "../../../lab/pack/program.ts";
import type { Workload } from "../../../lab/pack/workload.ts";
import type { Program } from "../../../ports/node.ts";
import { ROUND_TIMER, startClient, type HttpClientConfig } from "./client.ts";
import { sendFinalRequest, type FinalRequestConfig } from "./final-request.ts";
import { readReply } from "./operations.ts";
import { parseDatabaseUrl } from "./sql-step.ts";
import {
  SETTLE_MS,
  createFinalFields,
  finalFields,
  findHosts,
  workloadFields,
  listRequestSteps,
  type RoundStep,
} from "./steps.ts";
import { parseHttpUrl } from "./user-agent.ts";
import { register } from "../../workloads/kinds/register.ts";
import { programOf } from "../../workloads/points.ts";
import { enoughOperations } from "../../workloads/rules/enough-operations.ts";
import { startRegisterClient, type RegisterStepsConfig } from "./register-client.ts";
import { findRegisterProblem } from "./register-steps.ts";
import { httpCollisions } from "./collisions.ts";
import { withPatience } from "./patience.ts";
import { findComparedStep } from "../../../lab/scenario/list-rules.ts";
import { listAuditedSteps } from "../audit/obstacle.ts";
import { canAbandon } from "./abandoner.ts";

const client: Program<HttpClientConfig> = {
  name: "http-client",
  ambient: "refuse",
  start: startClient,
};

/** It has the name of the clients of `register`, by which their rules know them. */
const registerClient: Program<RegisterStepsConfig> = {
  name: programOf(register.name),
  ambient: "refuse",
  start: startRegisterClient,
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
  recoveryRule: "majority-serves",
  isReadOnly: (operation) => /^(GET|HEAD) /.test(operation),
  hostOf: (target) => parseHttpUrl(target)?.hostname,
  states: { request: ["ok", "failed"] },
  hostsIn: (fields) => [
    ...["setup", "steps"].flatMap((key) =>
      listRequestSteps((fields[key] ?? []) as readonly RoundStep[]).flatMap(([path, { request }]) =>
        findHosts(request, [key, ...path, "request"]),
      ),
    ),
    ...[parseDatabaseUrl(fields["database"] as string | undefined) ?? []]
      .flat()
      .map((url) => ({ path: ["database"], host: url.hostname })),
  ],
  generator: {
    program: registerClient,
    keys: register.keys ?? 1,
    choose: (fields) => (findRegisterProblem(workloadFields.parse(fields)) === undefined ? register.name : undefined),
  },
  rules: [enoughOperations],
  hasSetup: ({ setup, generator }) => (setup ?? generator) !== undefined,
  endsItself: (fields) => fields["rounds"] !== undefined || findComparedStep(fields) >= 0,
  loadList: async () => (await import("../list/request-list.ts")).httpList,
  settling: { key: "settle", usual: SETTLE_MS * 1_000 },
  collisions: { ...httpCollisions, patiently: withPatience },
  reportsEnd: true,
  canResume: true,
  canRest: true,
  canAbandon: ({ steps = [] }) => listRequestSteps(steps as readonly RoundStep[]).some(([, step]) => canAbandon(step)),
  countRoundSteps: ({ rounds, collide, steps }) =>
    (rounds ?? collide) === undefined && findComparedStep({ steps }) < 0 ? (steps as unknown[]).length : undefined,
  rounds: { timer: ROUND_TIMER, count: ({ steps }) => (steps as unknown[]).length },
  readReply,
  asksNodes: "with-probes",
  listAuditedSteps,
  // A history, a race and a replay choose their own requests.
  canSendLaterSteps: ({ steps, collide, keepGoing, generator }) =>
    Array.isArray(steps) &&
    steps.length > 1 &&
    (collide ?? keepGoing ?? generator) === undefined &&
    steps.every((step) => "request" in Object(step) && !("as" in Object(step))),
  waits: true,
};

export const finalRequest: FinalKind = {
  key: "request",
  fields: finalFields,
  fieldsIn: ({ workload }) => createFinalFields(workload),
  hostsIn: ({ request }) => findHosts(request, ["request"]),
  program: finalClient,
};
