// The `request` entry of `finally`.
import type { FinalConfig } from "../../../lab/pack/pack.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import { toCanonicalText } from "../../../data/exact-json.ts";
import type { Plain } from "../../../data/plain.ts";
import { selectRows } from "../content.ts";
import { fillKnownNames, fillText, listPlaceholders } from "../values.ts";
import { findUnequal } from "./equals.ts";
import { describeExpected, describeRequest, describeResult, fillRequest, isExpected, Requester } from "./request.ts";
import { formatKey, Prepared } from "./session.ts";
import { createScope } from "./step-runner.ts";
import type { FinalSpec } from "./steps.ts";
import { findTeam } from "./team.ts";
import { parseHttpUrl, type Result } from "./user-agent.ts";

export interface FinalRequestConfig extends FinalConfig {
  readonly fields: FinalSpec;
}

/** An entry that depends on `{key}` sends one request for each key, and ends with the first that fails. */
export function sendFinalRequest(
  env: NodeEnv,
  { fields: spec, target, workload, wantsRows }: FinalRequestConfig,
): void {
  const { setup } = workload === undefined ? {} : findTeam(env, workload.firstClient);
  const prepared = setup instanceof Prepared ? setup : new Prepared();
  const users = prepared.users.copy();
  const isForKeys = listPlaceholders(spec as Plain).some((name) => prepared.dependsOnKey(name));
  const count = isForKeys ? (workload?.keys ?? 1) : 1;
  const requester = new Requester(env, 0);
  const rows: Plain[][] = [];
  const finish = (holds: boolean, message: string): void => {
    requester.close();
    env.observer.point("finally.result", {
      holds,
      message,
      ...(wantsRows === true && holds && { rows: JSON.stringify(rows) }),
    });
  };
  const send = (index: number): void => {
    const scope = createScope(env, prepared.listNames(isForKeys && workload ? formatKey(index) : undefined));
    const request = fillRequest(spec, parseHttpUrl(target), scope);
    if (typeof request === "string") return finish(false, request);
    const cookies = users.findCookies(fillText(spec.user ?? "", scope));
    const onResult = (result: Result, _attempt: number, isLast: boolean): void => {
      if (!isLast) return;
      const equals = spec.equals === undefined ? undefined : fillKnownNames(spec.equals, scope);
      const expected = findUnmet({ ...spec, equals }, result);
      const got = `${describeRequest(request)} got ${describeResult(result)}`;
      if (expected !== undefined) return finish(false, `${got}; expected ${expected}`);
      if (wantsRows === true && result.answer !== undefined)
        for (const row of selectRows(result.answer, spec.value ?? "json[]")) rows.push(row);
      if (index + 1 < count) send(index + 1);
      else finish(true, got);
    };
    requester.send({ spec, request, cookies }, { onStart: () => undefined, onResult });
  };
  send(0);
}

/** @returns the expectation that the result does not meet. */
function findUnmet(spec: FinalSpec, { answer }: Result): string | undefined {
  if (spec.expect !== undefined) {
    if (answer === undefined || !isExpected(spec, answer.status)) return describeExpected(spec);
  } else if (answer === undefined || answer.status >= (spec.equals === undefined ? 400 : 500))
    return spec.equals === undefined ? "a status below 400" : toCanonicalText(spec.equals);
  return spec.equals === undefined ? undefined : findUnequal(spec.equals, answer);
}
