// Faults of an outside API. They act on the requests that arrive while they last.
import { z } from "zod";
import { defineFault } from "../../../sim/faults/define-fault.ts";
import type { FaultContext } from "../../../sim/faults/fault.ts";
import { orderNodes } from "../../../sim/faults/service/services.ts";
import { durationSchema, shareSchema } from "../../../sim/faults/units.ts";
import type { FaultNarration } from "../../../sim/faults/words.ts";
import { TROUBLE_POINT, type Trouble, type TroubleCommand } from "./commands.ts";
import { routeNameSchema } from "./routes.ts";

const selection = {
  route: routeNameSchema.optional().describe("One route, as `routes` names it. Default: all."),
  share: shareSchema().prefault("100%").describe("Share of the requests."),
};

const common = {
  family: "services",
  on: { program: "http-stub" },
  ends: ({ does }: FaultNarration) => `${does("answers", "answer")} normally again.`,
} as const;

const onlyNamed = "A service need not hide the failure of an outside API.";

function startTrouble(
  context: FaultContext<{ readonly route?: string | undefined; readonly share: number }>,
  trouble: Trouble,
  details: Pick<TroubleCommand, "status" | "retryAfterSeconds" | "byMs" | "hangs">,
): () => void {
  const { route = "", share: sharePpm } = context.spec;
  const type = `stub.${trouble} ${route}`.trimEnd();
  return orderNodes(context, {
    order: { type, trouble, route, sharePpm, ...details },
    normal: { type, sharePpm: 0 },
    point: TROUBLE_POINT,
    isTouch: ({ fields }) => fields["type"] === type,
  });
}

/** `requests`, or `30% of the requests to POST /charges`. */
function describeRequests({ spec, field }: FaultNarration): string {
  const share = field("share");
  const route = typeof spec["route"] === "string" ? ` to ${spec["route"]}` : "";
  return `${share === "100%" ? "" : `${share} of the `}requests${route}`;
}

export const stubErrors = defineFault({
  ...common,
  kind: "stub-errors",
  about: "Makes an `http-stub` answer with an error at once. These requests have no effect.",
  touches: "A request that got the error.",
  examples: ["{ kind: stub-errors, status: 503, share: 30%, at: 5s, for: 5s }"],
  fields: { ...selection, status: z.int().min(400).max(599).default(500).describe("Status of the answers.") },
  start: (context) => startTrouble(context, "errors", { status: context.spec.status }),
  begins: (fault) => `${fault.does("answers", "answer")} ${describeRequests(fault)} with ${fault.field("status")}.`,
  actions: [{ name: "answer with 500", family: "errors" }],
  draws: { onlyNamed, isForServices: true },
});

export const stubRateLimit = defineFault({
  ...common,
  kind: "stub-rate-limit",
  about: "Makes an `http-stub` answer with 429 and `Retry-After`. These requests have no effect.",
  touches: "A request that got the 429.",
  examples: ["{ kind: stub-rate-limit, retryAfter: 2s, at: 5s, for: 5s }"],
  fields: {
    ...selection,
    retryAfter: durationSchema().prefault("1s").describe("Value of `Retry-After`, rounded up to seconds."),
  },
  start: (context) =>
    startTrouble(context, "rate-limit", { retryAfterSeconds: Math.ceil(context.spec.retryAfter / 1_000_000) }),
  begins: (fault) => `${fault.does("answers", "answer")} ${describeRequests(fault)} with 429.`,
  actions: [{ name: "answer with 429", family: "errors" }],
  draws: { onlyNamed, isForServices: true },
});

export const stubSlow = defineFault({
  ...common,
  kind: "stub-slow",
  harm: "delays",
  about: "Delays the answers of an `http-stub`. Requests take effect on arrival.",
  touches: "A delayed answer.",
  examples: ["{ kind: stub-slow, by: 3s, route: POST /charges, at: 5s, for: 5s }"],
  fields: { ...selection, by: durationSchema({ min: 1_000 }).describe("Delay, in addition to the route's `takes`.") },
  start: (context) => startTrouble(context, "slow", { byMs: Math.ceil(context.spec.by / 1_000) }),
  begins: (fault) => `${fault.does("answers", "answer")} ${describeRequests(fault)} ${fault.field("by")} later.`,
  actions: [{ name: "answer slowly", family: "errors", fields: ({ length }) => ({ by: length, for: length }) }],
  draws: { onlyNamed, fields: ({ ms }) => ({ by: ms(50, 5_000) }) },
});

export const stubNoAnswer = defineFault({
  ...common,
  kind: "stub-no-answer",
  about: "Lets requests to an `http-stub` take effect, and loses their answers.",
  touches: "A lost answer.",
  examples: ["{ kind: stub-no-answer, at: 5s, for: 200ms }"],
  fields: {
    ...selection,
    how: z
      .enum(["reset", "hang"])
      .default("reset")
      .describe("`reset` resets the connection in place of the answer; `hang` leaves it open."),
  },
  start: (context) => startTrouble(context, "no-answer", { hangs: context.spec.how === "hang" }),
  begins: (fault) => `${fault.does("executes", "execute")} ${describeRequests(fault)}, but the answers are lost.`,
  draws: { onlyNamed },
});
