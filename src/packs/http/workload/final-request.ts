// The `request` entry of `finally`.
import type { NodeEnv } from "../../../system/ports/node.ts";
import type { Plain } from "../../../trace/plain.ts";
import type { Content } from "../content.ts";
import { createUuid, isObject, sortedEntries, toCanonicalText } from "../values.ts";
import { CookieJar } from "./cookie-jar.ts";
import { describeExpected, describeRequest, describeResult, fillRequest, isExpected, Requester } from "./request.ts";
import { isPartPath, type RequestSpec } from "./steps.ts";
import { parseHttpUrl, type Result } from "./user-agent.ts";

type FinalSpec = RequestSpec & { readonly equals?: Plain };

export interface FinalRequestConfig {
  readonly fields: FinalSpec;
  /** Base of a request without a host. */
  readonly target?: string;
}

export function sendFinalRequest(env: NodeEnv, { fields: spec, target }: FinalRequestConfig): void {
  const uuid = createUuid(env.random);
  const request = fillRequest(spec, parseHttpUrl(target), { random: env.random, lookUp: () => uuid });
  if (typeof request === "string") {
    const message = `Invalid URL ${JSON.stringify(request)}; expected an HTTP URL`;
    env.observer.point("finally.result", { holds: false, message });
    return;
  }
  const requester = new Requester(env, 0);
  requester.send(
    { spec, request, cookies: new CookieJar() },
    {
      onStart: () => undefined,
      onResult: (result, _attempt, isLast) => {
        if (!isLast) return;
        requester.close();
        const expected = findUnmet(spec, result);
        const got = `${describeRequest(request)} got ${describeResult(result)}`;
        const message = expected === undefined ? got : `${got}; expected ${expected}`;
        env.observer.point("finally.result", { holds: expected === undefined, message });
      },
    },
  );
}

/** @returns the expectation that the result does not meet. */
function findUnmet(spec: FinalSpec, { answer }: Result): string | undefined {
  if (spec.expect !== undefined) {
    if (answer === undefined || !isExpected(spec, answer.status)) return describeExpected(spec);
  } else if (answer === undefined || answer.status >= (spec.equals === undefined ? 400 : 500))
    return spec.equals === undefined ? "a status below 400" : toCanonicalText(spec.equals);
  return spec.equals === undefined ? undefined : findUnequal(spec.equals, answer);
}

function findUnequal(equals: Plain, answer: Content): string | undefined {
  const isEqual = (value: Plain | undefined, wanted: Plain): boolean =>
    value !== undefined && toCanonicalText(value) === toCanonicalText(wanted);
  if (!isObject(equals) || !Object.keys(equals).some(isPartPath))
    return isEqual(answer.json, equals) || answer.text.trimEnd() === equals ? undefined : toCanonicalText(equals);
  for (const [path, wanted] of sortedEntries(equals)) {
    const value = answer.select(path);
    if (isEqual(value, wanted) || (path.startsWith("headers.") && value === toCanonicalText(wanted))) continue;
    return `${path} to be ${toCanonicalText(wanted)}, but it is ${value === undefined ? "missing" : toCanonicalText(value)}`;
  }
  return undefined;
}
