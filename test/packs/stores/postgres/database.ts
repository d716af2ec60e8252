import { join } from "node:path";
import { createCatalog } from "../../../../src/catalog/catalog.ts";
import { runScenario } from "../../../../src/examine/examine.ts";
import type { ScenarioInput } from "../../../../src/lab/scenario/model.ts";
import type { Call } from "../../../../src/trace/calls/call.ts";
import { CallTracker } from "../../../../src/trace/calls/tracker.ts";

export const TABLE = "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1), (2, 1)";

export const fixture = (name: string): string => join(import.meta.dirname, "fixtures", name);

export interface Setup {
  /** For `fixtures/sessions.mjs`. */
  readonly steps?: readonly (string | number)[];
  readonly run?: string;
  readonly url?: string;
  readonly config?: object;
  readonly db?: object;
  readonly seed?: string;
  readonly scenario?: object;
}

export function createScenario({ steps = [], run = "sessions.mjs", url, config, db, scenario }: Setup): ScenarioInput {
  const ms = steps.reduce<number>((sum, step) => sum + (typeof step === "number" ? step : 200), 1_000);
  const env = { STEPS: Buffer.from(JSON.stringify(steps)).toString("base64"), ...(url && { URL: url }) };
  return {
    name: "postgres",
    nodes: [
      { name: "db", program: "postgres", config: { init: TABLE, ...config }, ...db },
      { name: "app", run: fixture(run), after: "db", env },
    ],
    ...(scenario !== undefined && "finally" in scenario ? {} : { duration: `${ms}ms` }),
    ...scenario,
  };
}

/** Runs one script against a database with the table `t`. */
export async function runWithDatabase(setup: Setup) {
  let calls: Call[] = [];
  // A run that a busy machine starves begins again.
  const listeners = (): CallTracker[] => {
    const tracker = new CallTracker(createCatalog().decoders);
    calls = [];
    tracker.listen((call, phase) => phase === "sent" && calls.push(call));
    return [tracker];
  };
  const { result, trace } = await runScenario(createScenario(setup), {
    seed: setup.seed ?? "1",
    keepTrace: true,
    listeners,
  });
  if (result.errors !== undefined) throw new Error(JSON.stringify(result.errors));
  const lines = [...trace!].flatMap((record) =>
    record.kind === "point" && record.name === "stdout" ? String(record.fields["text"]) : [],
  );
  return { result, trace: trace!, lines, calls, story: result.story.map(({ text }) => text) };
}
