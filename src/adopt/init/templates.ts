import type { TestRunner } from "./package-file.ts";
import type { RepositoryPlace } from "./repository-place.ts";
import { TICKETS } from "./tickets-template.ts";
import { formatWorkflow, listWorkflowPaths, type PackageManager, type WorkflowStep } from "./workflow-template.ts";

/** Files of a new project, by their path in it. */
export interface FileTemplate {
  readonly path: string;
  readonly text: string;
  /** One of these is the same thing under another name: then the file is not needed. */
  readonly or?: readonly string[];
}

const SCENARIO = `# yaml-language-server: $schema=../node_modules/faultline/schema/scenario.json
name: leader-crash
about: The leader loses power under load; another one takes over, and nothing acknowledged is lost.
nodes:
  - { program: ha-node, count: 3, config: { electionTimeout: 300ms } }
workload:
  - { kind: kv, clients: 2, rate: 20/s }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } }, loss: 0.1% }
faults:
  - { id: outage, kind: crash, node: leader, at: 5s, for: 4s }
checks: all
expect:
  # Say 2ms instead of 2s to see how a failure looks.
  - { some-of: not outage.leader, state: { role: leader }, within: 2s, after: outage.start }
  - { node: outage.leader, state: { role: follower }, within: 2s, after: outage.stop }
  - { succeed: 95%, within: 4s, after: outage.stop }
duration: 15s
`;

const formatConfig = (build: string): string => `import { defineConfig } from "faultline";

// Flags and variables (FAULTLINE_SEEDS, …) override these values.
export default defineConfig({
  scenarios: ["scenarios"],
  seeds: "1..200",
  reports: "reports",${build && `\n  build: ${JSON.stringify(build)},`}
});
`;

/** A file in TypeScript at the top of a project would move the output of its compiler. */
const formatYamlConfig = (build: string): string => `# Flags and variables (FAULTLINE_SEEDS, …) override these values.
scenarios: [scenarios]
seeds: 1..200
reports: reports${build && `\nbuild: ${JSON.stringify(build)}`}
`;

const IGNORED = `node_modules/
reports/
`;

/** The facts of a project that its new files depend on. */
export interface ProjectStyle {
  readonly runner: TestRunner;
  readonly hasTsconfig: boolean;
  /** True for a service without a package.json, which gets none. */
  readonly lacksPackage?: boolean;
  readonly manager: PackageManager;
  /** The steps that check out, install and build it. */
  readonly preparation: readonly WorkflowStep[];
  /** The command that only builds it; empty if it has no build. */
  readonly build?: string;
  /** True if `npm test` runs only the tests that `init` writes. */
  readonly hasOnlyOurTests: boolean;
  readonly place: RepositoryPlace;
}

const VITEST_TIMEOUT = `import { vi } from "vitest";

// A test with simulate() may need more real time than vitest's default of 5 s. simTest() has its own option timeout.
vi.setConfig({ testTimeout: 120_000 });
// vitest --changed and --watch do not see the files that nodes run. List them under forceRerunTriggers in vitest's config.
`;

/** @param tests  Paths of scenarios, by the names of their tests. */
function createTest(path: string, tests: Readonly<Record<string, string>>, runner: TestRunner): FileTemplate[] {
  if (runner === "none") return [];
  const calls = Object.entries(tests).map(
    ([name, scenario]) => `\nsimTest("${name}", {\n  scenario: "${scenario}",\n  seeds: "1..5",\n});\n`,
  );
  const text = `import { simTest } from "faultline/${runner.replace(":", "-")}";\n${runner === "vitest" ? VITEST_TIMEOUT : ""}${calls.join("")}`;
  const plain = path.replace(/\.m?ts$/, ".mjs");
  return [{ path: runner === "vitest" ? path : plain, text, or: [path, plain] }];
}

function createSetup(style: ProjectStyle): FileTemplate[] {
  const { hasTsconfig, lacksPackage = false, manager, preparation, build = "", hasOnlyOurTests, place } = style;
  const or = ["ts", "mts", "js", "mjs", "yaml", "yml", "json"].map((extension) => `faultline.config.${extension}`);
  return [
    hasTsconfig || lacksPackage
      ? { path: "faultline.config.yaml", text: formatYamlConfig(build), or }
      : { path: "faultline.config.ts", text: formatConfig(build), or },
    {
      ...listWorkflowPaths(place),
      text: formatWorkflow({ manager, preparation, hasTests: hasOnlyOurTests, place }),
    },
    { path: ".gitignore", text: IGNORED },
  ];
}

/** The files for a project without a service of its own. */
export function createExamples(style: ProjectStyle): FileTemplate[] {
  const leader = "another node leads when the leader crashes, and nothing acknowledged is lost";
  const tickets = "no ticket is sold twice when the shop loses power";
  return [
    { path: "scenarios/tickets.ts", text: TICKETS },
    ...createTest("test/tickets.test.ts", { [tickets]: "scenarios/tickets.ts" }, style.runner),
    { path: "scenarios/leader-crash.yaml", text: SCENARIO },
    ...createTest("test/leader-crash.test.ts", { [leader]: "scenarios/leader-crash.yaml" }, style.runner),
    ...createSetup(style),
  ];
}

/** The files for a project's own scenarios, which are given by name. */
export function createTemplates(scenarios: ReadonlyMap<string, string>, style: ProjectStyle): FileTemplate[] {
  const [first = ""] = scenarios.keys();
  const tests = Object.fromEntries([...scenarios.keys()].map((name) => [name, `scenarios/${name}.yaml`]));
  return [
    ...[...scenarios].map(([name, text]) => ({ path: `scenarios/${name}.yaml`, text })),
    // With this extension the test runs in a CommonJS project too.
    ...createTest(`test/${first}.sim.test.mts`, tests, style.runner),
    ...createSetup(style),
  ];
}
