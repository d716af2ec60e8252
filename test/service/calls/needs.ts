import { runStack } from "./stack.ts";

export interface Setting {
  /** Environment of the service, as entries of a YAML map. */
  readonly env?: string;
  /** A second route, whose client expects nothing. */
  readonly beside?: string;
  /** Further keys of the step. */
  readonly step?: string;
  readonly target?: string;
  /** Further nodes. */
  readonly nodes?: string;
  readonly count?: number;
}

/** Requests a route of `fixtures/needs.cjs` with two clients. @returns the verdict of `clients-succeed`, if any request failed. */
export async function judgeRoute(route: string, faults: string, setting: Setting = {}): Promise<string> {
  const { env = "", beside, step = "", target = "api", nodes = "", count = 1 } = setting;
  const workload = (prefix: string, keys: string): string =>
    `{ kind: http, prefix: ${prefix}, target: "http://${target}", clients: 2, rate: 4/s, until: 7s, steps: [{ ${keys} }] }`;
  const { result, verdict } = await runStack(`
date: 2030-01-01T00:00:00Z
nodes: [
  { name: cache, program: redis },
  { name: pay, program: http-stub, config: { routes: { GET /charges: {}, GET /rates: {} } } },
  { name: api, run: needs.cjs, count: ${count}, env: { ${env} } },
  ${nodes} ]
workload:
  - ${workload("c", `request: "GET /${route}", expect: 200, ${step}`)}
  ${beside === undefined ? "" : `- ${workload("other", `request: GET /${beside}`)}`}
faults: [${faults}]
checks: []
duration: 9s`);
  const hasFailed = result.story.some(({ text }) => /^c\d fails at/.test(text));
  return hasFailed ? verdict("clients-succeed") : "no request failed";
}
