import { join } from "node:path";
import { createCatalog } from "../../../../src/catalog/catalog.ts";
import { runScenario } from "../../../../src/examine/examine.ts";
import type { ScenarioInput } from "../../../../src/lab/scenario/model.ts";
import type { Call } from "../../../../src/trace/calls/call.ts";
import { CallTracker } from "../../../../src/trace/calls/tracker.ts";
import { hasServer } from "../../../hosts/threaded/installed.ts";

export const HAS_MARIADB = hasServer("mariadb");
export const HAS_MYSQL = hasServer("mysql");
/** The programs that can run here. */
export const PROGRAMS = [...(HAS_MARIADB ? ["mariadb"] : []), ...(HAS_MYSQL ? ["mysql"] : [])];

/** Tests with this config share one booted server. */
export const CONFIG = {
  user: "app",
  password: "pä'ss",
  init: `CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1), (2, 1);
    CREATE USER 'report'@'%' IDENTIFIED BY 'r1'; GRANT SELECT ON test.* TO report;`,
};

export const fixture = (name: string): string => join(import.meta.dirname, "fixtures", name);

export interface Setup {
  readonly program?: string;
  /** For `fixtures/sessions.mjs`. */
  readonly steps?: readonly (string | number)[];
  readonly url?: string;
  readonly options?: object;
  readonly config?: object;
  readonly scenario?: object;
}

export function createScenario({
  program = "mariadb",
  steps = [],
  url,
  options = {},
  config,
  scenario,
}: Setup): ScenarioInput {
  const ms = steps.reduce<number>((sum, step) => sum + (typeof step === "number" ? step : 200), 1_000);
  const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString("base64");
  const env = { STEPS: encode(steps), OPTIONS: encode(options), ...(url && { URL: url }) };
  return {
    name: "mysql",
    nodes: [
      { name: "db", program, config: { ...CONFIG, ...config } },
      { name: "app", run: fixture("sessions.mjs"), after: "db", env },
    ],
    ...(scenario !== undefined && "finally" in scenario ? {} : { duration: `${ms}ms` }),
    ...scenario,
  };
}

export async function runInput(input: Parameters<typeof runScenario>[0], seed = "1") {
  let calls: Call[] = [];
  // A run that a busy machine starves begins again.
  const listeners = (): CallTracker[] => {
    const tracker = new CallTracker(createCatalog().decoders);
    calls = [];
    tracker.listen((call, phase) => phase === "sent" && calls.push(call));
    return [tracker];
  };
  const { result, trace } = await runScenario(input, { seed, keepTrace: true, listeners });
  if (result.error !== undefined) throw new Error(JSON.stringify(result.error));
  const lines = [...trace!].flatMap((record) =>
    record.kind === "point" && record.name === "stdout" ? String(record.fields["text"]) : [],
  );
  const statements = calls.filter(({ request }) => request.isHandshake !== true);
  return { result, trace: trace!, lines, calls, statements, story: result.story.map(({ text }) => text) };
}

/** Runs the steps of `sessions.mjs` against a database with the table `t`. */
export const runWithDatabase = (setup: Setup) => runInput(createScenario(setup));
