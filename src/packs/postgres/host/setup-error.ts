import { ScenarioError } from "../../../lab/scenario/problems.ts";

/** An error for a machine on which PostgreSQL cannot run. Commands end with exit code 2. */
export function createSetupError(message: string): ScenarioError {
  return new ScenarioError({ code: "POSTGRES_SETUP", file: "program postgres", message });
}
