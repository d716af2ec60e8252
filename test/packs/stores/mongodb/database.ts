import { join } from "node:path";
import { createCatalog } from "../../../../src/catalog/catalog.ts";
import { runScenario } from "../../../../src/examine/examine.ts";
import type { ScenarioInput } from "../../../../src/lab/scenario/model.ts";
import type { Call } from "../../../../src/trace/calls/call.ts";
import { CallTracker } from "../../../../src/trace/calls/tracker.ts";

export const fixture = (name: string): string => join(import.meta.dirname, "fixtures", name);

/** Most tests share this server, which therefore boots once. */
const SHARED = { init: "db.t.insertMany([{ _id: 1, n: 1 }, { _id: 2, n: 1 }])" };

export interface Setup {
  /** For `fixtures/steps.mjs`. */
  readonly steps?: readonly (string | number)[];
  readonly run?: string;
  readonly url?: string;
  readonly config?: object;
  readonly count?: number;
  readonly seed?: string;
  readonly scenario?: object;
}

export function createScenario(setup: Setup): ScenarioInput {
  const { steps = [], run = "steps.mjs", url = "mongodb://db/test", config = SHARED, count, scenario } = setup;
  const env = { STEPS: Buffer.from(JSON.stringify(steps)).toString("base64"), URL: url };
  return {
    name: "mongodb",
    nodes: [{ name: "db", program: "mongodb", config, ...(count !== undefined && { count }) }],
    workload: [{ run: fixture(run), after: "db", env }],
    ...scenario,
  } as ScenarioInput;
}

/** Runs one script against a database with the collection `t`. */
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
  if ((result.errors ?? result.error) !== undefined) throw new Error(JSON.stringify(result.errors ?? result.error));
  const records = [...trace!];
  const lines = records.flatMap((record) =>
    record.kind === "point" && record.name === "stdout" ? String(record.fields["text"]) : [],
  );
  const roles = records.flatMap((record) =>
    record.kind === "state" && record.key === "role" ? `${record.node} ${record.value}` : [],
  );
  return { result, records, lines, roles, calls, story: result.story.map(({ text }) => text) };
}
