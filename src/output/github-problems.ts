// Tells GitHub about input that a command has refused.
import { existsSync } from "node:fs";
import { appendFile } from "node:fs/promises";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { OUTPUT, shown } from "./console/output.ts";
import { findInRepository, formatAnnotation } from "./github-text.ts";

export async function reportProblems({ problems, message }: ScenarioError, env: NodeJS.ProcessEnv): Promise<void> {
  const { GITHUB_WORKSPACE: root = ".", GITHUB_STEP_SUMMARY: page = "" } = env;
  for (const problem of problems) {
    const { file = "", line, code } = problem;
    const about = {
      file: existsSync(file) ? findInRepository(root, file) : undefined,
      line: line?.toString(),
      title: code,
    };
    OUTPUT.commands.write(formatAnnotation("error", about, new ScenarioError([problem]).message));
  }
  if (page !== "")
    await appendFile(page, `## Faultline: invalid input\n\n${shown(message).replace(/^/gm, "    ")}\n\n`);
}
