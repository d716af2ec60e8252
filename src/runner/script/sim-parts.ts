// What the members of `Sim` work with.
import type { OtherRuns } from "../../lab/checkers/other-runs.ts";
import type { Steering } from "../../lab/run/extension.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import type { Readiness } from "../../lab/stack/start-order.ts";
import type { SimWorld } from "../../sim/world.ts";
import type { MessageLog } from "./message-log.ts";
import type { NamedSteps } from "./named-steps.ts";
import type { OutputReader } from "./output-reader.ts";
import type { CallSite } from "./script-error.ts";
import type { ScriptWriter } from "./script-writer.ts";
import type { StateReader } from "./state-reader.ts";
import type { Turns } from "./turns.ts";
import type { WaitCursor } from "./wait-cursor.ts";

export interface SimParts {
  readonly world: SimWorld;
  readonly scenario: Scenario;
  readonly seed: string;
  readonly turns: Turns;
  readonly writer: ScriptWriter;
  readonly states: StateReader;
  readonly output: OutputReader;
  readonly messages: MessageLog;
  readonly faults: Steering["faults"];
  readonly readView: Steering["readView"];
  /** The related runs of the script so far. */
  readonly createOtherRuns: () => OtherRuns;
  readonly cursor: WaitCursor;
  readonly namedSteps: NamedSteps;
  readonly readiness: Readiness;
}

/** One call of a member of `Sim`. */
export interface Call {
  /** `sim.sleep()`, for errors. */
  readonly name: string;
  readonly findSite: () => CallSite;
}
