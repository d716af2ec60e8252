// The workflow for GitHub Actions that `init` writes.
import { posix } from "node:path";
import type { RepositoryPlace } from "./repository-place.ts";

/** A command, an action with its inputs as YAML, or a step that only the user can write, by what it has to do. That step fails until then. */
export type WorkflowStep =
  | string
  | { readonly uses: string; readonly with: Readonly<Record<string, string>>; readonly note?: string }
  | { readonly fillIn: string };

export type PackageManager = "npm" | "pnpm" | "yarn";

/** The command that starts the project's own Faultline. */
export const LAUNCHERS = { npm: "npx faultline", pnpm: "pnpm exec faultline", yarn: "yarn faultline" } as const;
/** In CI, npx would install a missing package without asking, and the name `faultline` in the registry is not ours. */
const CI_LAUNCHERS = { ...LAUNCHERS, npm: "npx --no-install faultline" } as const;

interface WorkflowCommands {
  readonly manager: PackageManager;
  /** They check out, install and build the project. */
  readonly preparation: readonly WorkflowStep[];
  /** True if `npm test` is to run too. */
  readonly hasTests: boolean;
  readonly place: RepositoryPlace;
}

function formatStep(step: WorkflowStep): string {
  if (typeof step === "string") return `      - run: ${/: | #|^[^\w.(]/.test(step) ? JSON.stringify(step) : step}`;
  if ("uses" in step) {
    const lines = [
      ...(step.note === undefined ? [] : [`# ${step.note}`]),
      ...Object.entries(step.with).map(([key, value]) => `${key}: ${value}`),
    ];
    return [
      `      - uses: ${step.uses}`,
      ...(lines.length === 0 ? [] : ["        with:"]),
      ...lines.map((line) => `          ${line}`),
    ].join("\n");
  }
  return `      - name: ${quote(`FILL IN: ${step.fillIn}`)}\n        run: echo "Fill in this step of the workflow." && exit 1`;
}

const formatUpload = (name: string, reports: string): string => `      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ${name}
          overwrite: true
          # These files keep the secrets of a run, so they stay here.
          path: |
            ${reports}
            !${reports}/**/trace.bin
            !${reports}/**/*.yaml
            !${reports}/**/*.ts
            !${reports}/**/*.cjs
            !${reports}/**/*.tmp
          if-no-files-found: ignore`;

export function formatWorkflow({
  manager,
  preparation,
  hasTests,
  place: { subfolder, branch },
}: WorkflowCommands): string {
  const setUp = preparation.map(formatStep).join("\n");
  const faultline = CI_LAUNCHERS[manager];
  const isAtTop = subfolder === "";
  // The paths of actions begin at the top of the repository, whatever the working directory is.
  const reports = posix.join(subfolder, "reports");
  const defaults = isAtTop ? "" : `\ndefaults:\n  run:\n    working-directory: ${quote(subfolder)}\n`;
  // GitHub finds a required check by the name of its job alone.
  const checkName = isAtTop ? "" : `\n    name: ${quote(`scenarios (${subfolder})`)}`;
  return `name: ${quote(isAtTop ? "faultline" : `faultline (${subfolder})`)}

on:
  push:
    branches: [${quote(branch)}]
  pull_request:
  merge_group:
  schedule:
    - cron: "17 3 * * *"

permissions:
  contents: read
${defaults}
jobs:
  # Each of these jobs runs a part of the incidents. It fails only if it has no result for the job below.
  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        # If your table needs more jobs to finish in three minutes, ${LAUNCHERS[manager]} run prints the list for this line.
        shard: [1, 2]
    env:
      SHARD: \${{ matrix.shard }}
      SHARDS: \${{ strategy.job-total }}
      QUEUE_BASE: \${{ github.event.merge_group.base_sha }}
    steps:
${setUp}
      # With --base, it names the changed lines that made an incident worse.
      # It also runs the cases in scenarios/corpus, with their own seeds. An open case is expected to fail.
      - run: ${faultline} run --require-accepted --base "\${QUEUE_BASE:-HEAD^1}" --shard "$SHARD/$SHARDS" || test -f "reports/shard-$SHARD-of-$SHARDS.json"
${formatUpload("faultline-shard-${{ matrix.shard }}", reports)}

  # Make this job the required check. It has the summary, and its artifact has the pages.
  scenarios:${checkName}
    needs: shard
    # GitHub would count a skipped job as passed.
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 40
    steps:
${setUp}
      - uses: actions/download-artifact@v8
        with:
          pattern: faultline-shard-*
          path: ${quote(`${reports}/shards`)}
      # This fails if an incident is worse than its accepted result, or has none. To accept it: ${LAUNCHERS[manager]} run --update
      - run: ${faultline} merge reports/shards --reporter github --output-file.junit=reports/junit.xml${hasTests ? `\n      - run: ${manager} test` : ""}
      # Each night, a search for new failures.
      - if: \${{ github.event_name == 'schedule' && !cancelled() }}
        run: ${faultline} explore --for 10m --reporter github
${formatUpload("faultline", reports)}
`;
}

/** GitHub reads workflows only at the top of a repository, where each project needs a file of its own. The paths begin at the project. */
export function listWorkflowPaths({ subfolder }: RepositoryPlace): { path: string; or: string[] } {
  const parts = subfolder === "" ? [] : subfolder.split("/");
  const stem = `${"../".repeat(parts.length)}.github/workflows/${["faultline", ...parts].join("-")}`;
  return { path: `${stem}.yml`, or: [`${stem}.yaml`] };
}

/** A text as a value of YAML, also inside brackets. */
function quote(text: string): string {
  return /^[a-z][\w./-]*$/i.test(text) && !/^(?:true|false|null)$/i.test(text) ? text : JSON.stringify(text);
}
