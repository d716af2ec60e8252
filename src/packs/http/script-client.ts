// The client of a test script. Each request has its own connection and no cookies, so no request depends on an earlier one.
import type { ScriptAnswer, ScriptClient, ScriptRequest } from "../../lab/scenario/script-schema.ts";
import { ANSWER_POINT } from "../../trace/script-records.ts";
import type { Program, RunningProgram } from "../../ports/node.ts";
import { CookieJar } from "./workload/cookie-jar.ts";
import { formatPath, UserAgent, type Result } from "./workload/user-agent.ts";

export const scriptClient: Program<object> = {
  name: "script",
  ambient: "refuse",
  start(env) {
    const agents = new Map<number, UserAgent>();
    let sent = 0;
    const send = (
      step: number,
      { method, url: href, headers, body, follows, timeout }: ScriptRequest,
      isQuiet: boolean,
    ): void => {
      const url = new URL(href);
      // Requests to the name of a group go to its nodes in turn.
      const agent = new UserAgent(env, sent++);
      agents.set(step, agent);
      const options = { timeoutMs: Math.ceil(timeout / 1_000), cookies: new CookieJar(), isFinal: () => !follows };
      agent.fetch({ method, url, path: formatPath(url), headers, body }, options, (result) => {
        agent.close();
        if (!agents.delete(step)) return;
        const answer = toAnswer(result);
        const outcome = answer.error === undefined ? `gets ${answer.status}` : `fails: ${answer.error}`;
        if (!isQuiet)
          env.observer.point(ANSWER_POINT, { text: `The script's ${method} ${url.host}${url.pathname} ${outcome}.` });
        client.onAnswer?.(step, answer);
      });
    };
    const abort = (step: number): void => {
      agents.get(step)?.close();
      agents.delete(step);
    };
    const client: RunningProgram & ScriptClient = {
      control(order) {
        const step = Number(order["step"]);
        if (order.type === "request")
          send(step, order["request"] as unknown as ScriptRequest, order["isQuiet"] === true);
        else abort(step);
      },
    };
    return client;
  },
};

function toAnswer(result: Result): ScriptAnswer {
  if (result.answer === undefined) return { error: result.error, isTimeout: result.error.startsWith("timeout") };
  const { status, headers, data } = result.answer;
  return { status, headers, body: data, isRedirected: result.isRedirected };
}
