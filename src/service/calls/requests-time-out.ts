import { truncate } from "../../trace/decoder.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../lab/checkers/checker.ts";
import { faultLog, findCalmEnd } from "../../lab/checkers/faults/fault-log.ts";
import { handlersView, type Handled } from "./handlers-view.ts";
import { BOUND } from "./requests-end.ts";

export const requestsTimeOut = defineChecker("requests-time-out", {
  title: "Every HTTP request has a time limit",
  headline: "An HTTP handler waited without a time limit",
  rule: "An HTTP handler answers each of its requests in time, also while a dependency is down or slow.",
  details: [
    `It must do so within \`bound\`, by default ${formatDuration(BOUND)}. An error is an answer.`,
    "Only a fault of its own process postpones that. `checks: all` does not include this rule.",
  ],
  // No record makes it apply, so a scenario must list it.
  needs: [],
  triggers: [],
  unexercised: "no HTTP handler of a Node.js process ended a request",
  takesBound: true,
  create: (context) => (context.isListed ? watchHandlers(context) : { on: () => undefined }),
});

function watchHandlers(context: CheckerContext): CheckerFold {
  const bound = context.bound(BOUND);
  const handlers = context.views.of(handlersView);
  const { effective } = context.views.of(faultLog);

  const judge = ({ node, operation, begin }: Handled, now: Micros): void => {
    const stalls = effective.filter((fault) => fault.facts?.family === "processes" && fault.isOnNode(node));
    const deadline = findCalmEnd(stalls, begin.time, bound);
    if (now <= deadline) return;
    context.violated({
      record: begin.record,
      time: deadline,
      nodes: [node],
      message: `${truncate(operation, 60)}, which ${node} received at ${formatSeconds(begin.time)}, still had no answer at ${formatSeconds(deadline)}`,
      expected: `an answer within ${formatDuration(bound)}`,
      observed: "no answer",
    });
  };
  handlers.onEnd.push((request, time, hasDied) => {
    if (!hasDied) context.judged();
    judge(request, time);
  });
  return {
    on: () => undefined,
    end(endTime) {
      for (const request of handlers.listOpen()) judge(request, endTime);
    },
  };
}
