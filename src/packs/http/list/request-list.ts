// A round of the workload `http`, for the rules `serializable` and `atomic`.
import type { ListStep, RequestList, StepFacts } from "../../../lab/pack/request-list.ts";
import { maskIds } from "../../../trace/calls/call.ts";
import { listPlaceholders, PLACEHOLDER } from "../values.ts";
import type { HttpClientConfig } from "../workload/client.ts";
import { splitRequest, type WrittenStep } from "../workload/steps.ts";
import { pinRound, replaceNames } from "./pin.ts";
import { HttpPlayer } from "./player.ts";
import { writeProofScript } from "./proof-script.ts";
import { toStep } from "../workload/sql-step.ts";
import { isPath } from "../content.ts";

export const httpList: RequestList = {
  withSteps: ({ collide: _, inTurn: __, ...fields }, steps) => ({ ...fields, rounds: 1, steps }),
  pin: (steps) => pinRound(steps),
  describe: describeStep,
  vary({ until: _, within: __, retries: ___, ...step }, { names = {}, user } = {}) {
    const renamed = replaceNames(step, new Map(Object.entries(names).map(([name, other]) => [name, `{${other}}`])));
    return user === undefined ? renamed : { ...renamed, user };
  },
  createPlayer: (env, config) => new HttpPlayer(env, config as HttpClientConfig),
  writeScript: writeProofScript,
};

function describeStep({ keep = {}, ...sent }: ListStep): StepFacts {
  const { request, user = "", json, sql } = toStep(sent as WrittenStep);
  const { method, url } = splitRequest(request);
  const [path = ""] = url.split("?");
  const operation = findOperation(json);
  const suffix = operation === undefined ? "" : ` ${operation.name}`;
  return {
    name: `${method} ${path}${suffix}`,
    route: `${method} ${maskIds(path.replace(PLACEHOLDER, "*"))}${suffix}`,
    isRead: operation?.isRead ?? ["GET", "HEAD", "OPTIONS"].includes(method),
    isFixture: sql !== undefined,
    isDeletion: method === "DELETE",
    uses: [...new Set(listPlaceholders(sent))],
    keeps: Object.fromEntries(
      Object.entries(keep as ListStep).filter((entry): entry is [string, string] => isPath(entry[1])),
    ),
    user,
  };
}

/** GraphQL and JSON-RPC have one path for all their operations. */
function findOperation(json: unknown): { readonly name: string; readonly isRead: boolean } | undefined {
  const { query, jsonrpc, method } = (json ?? {}) as Readonly<Record<string, unknown>>;
  if (jsonrpc !== undefined && typeof method === "string") return { name: method, isRead: false };
  const [, type, name] =
    /^\s*(query|mutation)?\b[^{]*\{+\s*(?:\w+\s*:\s*)?(\w+)/.exec(typeof query === "string" ? query : "") ?? [];
  return name === undefined ? undefined : { name, isRead: type !== "mutation" };
}
