import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { validateAction, validateWorkflow } from "@action-validator/core";
import { DockerfileParser, type Copy } from "dockerfile-ast";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { newPackage } from "../../src/adopt/init/package-file.ts";
import { planWorkflowSetup } from "../../src/adopt/init/workflow-setup.ts";
import { formatWorkflow } from "../../src/adopt/init/workflow-template.ts";
import { TEMPLATES } from "../adopt/init/new-project.ts";
import { strangersIn } from "./cli-flags.ts";
import { snippetsOf, TUTORIALS } from "./snippets.ts";

const PAGE = "docs/guides/ci.md";
const ACTIONLINT = process.env["ACTIONLINT"] ?? "actionlint";

interface Step {
  readonly uses?: string;
  readonly run?: string;
  readonly with?: Readonly<Record<string, string>>;
}
interface Workflow {
  readonly jobs: Readonly<Record<string, { readonly steps: readonly Step[] }>>;
}
interface Action {
  readonly inputs: Readonly<Record<string, { readonly default: string }>>;
  readonly runs: { readonly steps: readonly (Step & { readonly env?: Readonly<Record<string, string>> })[] };
}

const action = parse(readFileSync("action.yml", "utf8")) as Action;
const own = readdirSync(".github/workflows").map((name): [string, string] => [
  name,
  readFileSync(join(".github/workflows", name), "utf8"),
]);
const scaffolded = TEMPLATES.filter(({ path }) => path.startsWith(".github/")).map(
  ({ path, text }): [string, string] => [`init ${path}`, text],
);
const place = { subfolder: "apps/my svc", branch: "1.0" };
const stores = ["mongodb", "mariadb"].map((program) => ({ name: program, program }));
const preparation = [...planWorkflowSetup(".", stores, place).steps, "npm ci"];
scaffolded.push(["init in a subfolder", formatWorkflow({ manager: "npm", preparation, hasTests: true, place })]);
const shown = [PAGE, "README.md", ...TUTORIALS]
  .flatMap(snippetsOf)
  .flatMap(({ page, line, language, text }): [string, string][] => {
    if (language !== "yaml" || !/^(jobs|steps):/m.test(text)) return [];
    // The README shows only the steps of a job.
    const job = `on: push\npermissions: { contents: read }\njobs:\n  one:\n    runs-on: ubuntu-latest\n${text.replace(/^(?=.)/gm, "    ")}`;
    return [[`${page}:${line}`, text.startsWith("steps:") ? job : text]];
  });
const NIGHTLY = "examples/github/nightly.yml";
const workflows: [string, string][] = [...own, ...scaffolded, ...shown, [NIGHTLY, readFileSync(NIGHTLY, "utf8")]];

const stepsOf = (text: string): readonly Step[] =>
  Object.values((parse(text) as Workflow).jobs).flatMap(({ steps }) => steps);

const bin = mkdtempSync(join(tmpdir(), "faultline-ci-"));
afterAll(() => rmSync(bin, { recursive: true }));

/** A command that prints the arguments it gets, a line each, and ends with a code. */
function shim(name: string, code = 0): void {
  writeFileSync(join(bin, name), `#!/bin/sh\nfor arg; do echo "> $arg"; done\nexit ${String(code)}\n`);
  chmodSync(join(bin, name), 0o755);
}

/** Runs a script with the fakes in the place of real commands. @returns what they were called with. */
function called(
  script: string,
  env: Readonly<Record<string, string>>,
): { code: number | null; args: string[]; out: string } {
  const shell = spawnSync("bash", ["-e", "-c", script], {
    encoding: "utf8",
    env: { PATH: `${bin}:${process.env["PATH"] ?? ""}`, ...env },
  });
  const args = [...shell.stdout.matchAll(/^> (.*)$/gm)].map(([, arg = ""]) => arg);
  return { code: shell.status, args, out: `${shell.stdout}${shell.stderr}` };
}

describe("workflows", () => {
  it.each(workflows)("%s is one that GitHub takes", (_, text) => {
    expect(validateWorkflow(text).errors).toEqual([]);
  });

  it.for(workflows)("%s passes actionlint", ([, text], { skip }) => {
    const { error, status, stdout } = spawnSync(ACTIONLINT, ["-"], { cwd: bin, input: text, encoding: "utf8" });
    skip(error !== undefined, "actionlint is not installed; ACTIONLINT names its program");
    expect(stdout).toBe("");
    expect(status).toBe(0);
  });

  it.each([...scaffolded, ...shown.filter(([where]) => where.startsWith(PAGE))])(
    "%s runs in a merge queue",
    (_, text) => {
      const { on } = parse(text) as { on: object };
      expect(Array.isArray(on) ? on : Object.keys(on)).toContain("merge_group");
    },
  );

  it.each([
    ["", "HEAD^1"],
    ["0a1b2c", "0a1b2c"],
  ])("of init take the base %j of a merge queue as %s", (QUEUE_BASE, base) => {
    shim("npx");
    const step = stepsOf(scaffolded[0]?.[1] ?? "").find(({ run }) => run?.includes("--base"));
    const { args } = called(step?.run ?? "", { QUEUE_BASE });
    expect(args[args.indexOf("--base") + 1]).toBe(base);
  });

  it("are refused when they are none", () => {
    expect(validateWorkflow("on: push\njobs: { a: { runs-on: x, steps: [{ runs: y }] } }\n").errors).not.toEqual([]);
    expect(validateAction("name: x\nruns: { using: composite }\n").errors).not.toEqual([]);
  });

  it.each(workflows)("%s calls only what there is", async (where, text) => {
    const scripts = where.startsWith("init")
      ? (JSON.parse(newPackage("x", "1.0.0")) as { scripts: object }).scripts
      : (JSON.parse(readFileSync("package.json", "utf8")) as { scripts: object }).scripts;
    let calls = 0;
    for (const { run = "", uses, with: inputs } of stepsOf(text)) {
      for (const [, script = ""] of run.matchAll(/\bnpm (?:run )?(?!ci|install|run)(?:--silent )?([\w:-]+)/g)) {
        expect(Object.keys(scripts)).toContain(script);
        calls++;
      }
      for (const [, line = ""] of run.matchAll(/\bnpx faultline ([^|\n]*[^|\s])/g)) {
        expect(await strangersIn(line.split(/\s+/))).toEqual([]);
        calls++;
      }
      if (run.startsWith(".ci/run") && existsSync(".ci/run")) calls++;
      if (uses !== "./node_modules/faultline") continue;
      expect(Object.keys(action.inputs)).toEqual(expect.arrayContaining(Object.keys(inputs ?? {})));
      calls++;
    }
    expect(calls).toBeGreaterThan(0);
  });

  it("would be told what there is not", async () => {
    expect(await strangersIn(["rnu", "x"])).toEqual(["rnu"]);
    expect(await strangersIn(["run", "x", "--sede=1", "--no-report", "--seed", "1"])).toEqual(["sede"]);
  });
});

describe("the action", () => {
  const script = action.runs.steps[1]?.run ?? "";

  /** @param job  What the runner says of the job in which the action is used. */
  function run(
    inputs: Readonly<Record<string, string>>,
    code = 0,
    job: { readonly id: string; readonly index: number; readonly total: number; readonly temp: string } = {
      id: "scenarios",
      index: 0,
      total: 1,
      temp: mkdtempSync(join(bin, "temp-")),
    },
  ): ReturnType<typeof called> {
    shim("npx", code);
    const contexts: Readonly<Record<string, string>> = {
      ...Object.fromEntries(Object.entries(action.inputs).map(([name, one]) => [`inputs.${name}`, one.default])),
      ...Object.fromEntries(Object.entries(inputs).map(([name, value]) => [`inputs.${name}`, value])),
      "strategy.job-index": String(job.index),
      "strategy.job-total": String(job.total),
      "github.event.pull_request.base.sha": "",
      "github.event.merge_group.base_sha": "",
    };
    const env = Object.entries(action.runs.steps[1]?.env ?? {}).map(([variable, expression]): [string, string] => {
      const name = /^\$\{\{ ([\w.-]+) \}\}$/.exec(expression)?.[1] ?? "";
      expect(Object.keys(contexts)).toContain(name);
      return [variable, contexts[name] ?? ""];
    });
    const runner = {
      GITHUB_OUTPUT: join(bin, "output"),
      GITHUB_JOB: job.id,
      RUNNER_TEMP: job.temp,
      GITHUB_ACTION_PATH: resolve("."),
    };
    return called(script, { ...Object.fromEntries(env), ...runner });
  }

  /** The last name that the action gave its artifact. */
  const artifact = (): string | undefined =>
    [...readFileSync(join(bin, "output"), "utf8").matchAll(/^artifact=(.*)$/gm)].at(-1)?.[1];

  it.each([
    ["pull request", "PULL_BASE"],
    ["merge queue", "QUEUE_BASE"],
  ])("passes the base of a %s, and fetches it into a shallow clone", (_, variable) => {
    const folder = mkdtempSync(join(bin, "clone-"));
    const commit = "git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m";
    const setUp = `cd "${folder}"; git init -qb main origin; cd origin; ${commit} base; echo "> $(git rev-parse HEAD)"; ${commit} change`;
    const [base] = called(`${setUp}; git clone -q --depth 1 "file://$PWD" ../clone`, {}).args;
    const inClone = (line: string, env = {}) => called(`cd "${folder}/clone"\n${line}`, env);
    expect(inClone(`git merge-base HEAD ${base}`).code).not.toBe(0);
    shim("npx");
    const env = { IN_COMMAND: "run", IN_BASE: "auto", [variable]: base, GITHUB_OUTPUT: join(bin, "output") };
    expect(inClone(script, env).args.slice(-2)).toEqual(["--base", base]);
    expect(inClone(`git merge-base HEAD ${base}`).code).toBe(0);
  });

  it("is one that GitHub takes", () => {
    expect(validateAction(readFileSync("action.yml", "utf8")).errors).toEqual([]);
  });

  it.each([
    [
      { command: "run", scenarios: "a.yaml  b/*.yaml\n c", seed: "7" },
      "run a.yaml b/*.yaml c --seed 7 --reports reports --reporter github,junit --output-file.junit=reports/junit.xml",
    ],
    [
      { command: "sweep", seeds: "1..9", shard: "2/4", reporters: "github", reports: "out", config: "c.json" },
      "sweep --seeds 1..9 --shard 2/4 --reports out --config c.json --reporter github",
    ],
    [{ command: "sweep", scenarios: "a.yaml", reporters: "" }, "sweep a.yaml --reports reports"],
    [{ "require-accepted": "true", reporters: "" }, "run --reports reports --require-accepted"],
    [{ command: "sweep", "require-accepted": "true", reporters: "" }, "sweep --reports reports"],
    [{ command: "explore", seeds: "1..9", reporters: "" }, "explore --seeds 1..9 --reports reports"],
    [{ command: "corpus" }, "corpus --reports reports --reporter github,junit --output-file.junit=reports/junit.xml"],
  ])("calls the command line with %o", async (inputs, line) => {
    const { code, args } = run(inputs);
    expect(args).toEqual(["--no-install", "faultline", ...line.split(" ")]);
    expect(await strangersIn(args.slice(2))).toEqual([]);
    expect(code).toBe(0);
  });

  it("takes text for text", () => {
    const text = '$(echo>"$GITHUB_OUTPUT");"`x`';
    expect(run({ seed: text }).args).toContain(text);
  });

  it("ends with the code of the command, and tells it", () => {
    expect(run({}, 3).code).toBe(3);
    expect(readFileSync(join(bin, "output"), "utf8")).toMatch(/exit-code=3\n$/);
  });

  it("gives every use in a workflow an artifact of its own, and takes the name it is given", () => {
    const names: (string | undefined)[] = [];
    const jobs = [
      { id: "scenarios", index: 0, total: 1 },
      { id: "sweep", index: 0, total: 2 },
      { id: "sweep", index: 1, total: 2 },
    ];
    for (const job of jobs) {
      const temp = mkdtempSync(join(bin, "temp-"));
      for (const command of ["run", "corpus"]) {
        expect(run({ command }, 0, { ...job, temp }).code).toBe(0);
        names.push(artifact());
      }
    }
    expect(names).toEqual([
      "faultline-scenarios",
      "faultline-scenarios.2",
      "faultline-sweep.1",
      "faultline-sweep.1.2",
      "faultline-sweep.2",
      "faultline-sweep.2.2",
    ]);
    run({ artifact: "faultline" });
    expect(artifact()).toBe("faultline");
    const [, , upload] = action.runs.steps;
    expect(upload?.with?.["name"]).toBe("${{ steps.run.outputs.artifact }}");
  });

  it.each([
    [{ seed: "7", seeds: "1..200" }, "seeds", "run --seed 7"],
    [{ command: "corpus", shard: "1/2" }, "shard", "corpus"],
    [{ command: "sweep", seed: "7", seeds: "1..9" }, "seed", "sweep --seeds 1..9"],
  ])("warns of an input that its command does not take, and runs without it: %o", (inputs, input, line) => {
    expect(run({ ...inputs, reporters: "" })).toMatchObject({
      code: 0,
      args: `--no-install faultline ${line} --reports reports`.split(" "),
      out: expect.stringMatching(new RegExp(`^::warning::The command \\w+ ignores the input ${input}\\.`)) as string,
    });
  });

  it("leaves the reports and reporters of a config file alone", () => {
    const config = join(bin, "own.json");
    writeFileSync(config, JSON.stringify({ reports: "out", reporters: ["dot"] }));
    const { args } = run({ config });
    expect(resolve(args[args.indexOf("--reports") + 1] ?? "")).toBe(join(bin, "out"));
    expect(args).not.toContain("--reporter");
  });

  it.each(["./reports", "../out", "/tmp/out"])("uploads the folder %s by its absolute path", (reports) => {
    run({ reports });
    expect(readFileSync(join(bin, "output"), "utf8").split("\n").at(-3)).toBe(`reports=${resolve(reports)}`);
    expect(action.runs.steps[2]?.with?.["path"]).toMatch(/^\$\{\{ steps\.run\.outputs\.reports \}\}\n/);
  });

  it("leaves the verdict of a shard of a matrix to the merge, unless the shard has no result", () => {
    const reports = mkdtempSync(join(bin, "reports-"));
    const job = { id: "shard", index: 1, total: 3, temp: mkdtempSync(join(bin, "temp-")) };
    const { code, args } = run({ shard: "matrix", reports }, 1, job);
    expect(args.slice(2)).toEqual(["run", "--shard", "2/3", "--reports", reports, "--reporter", "default"]);
    expect(code).toBe(1);
    writeFileSync(join(reports, "shard-2-of-3.json"), "");
    expect(run({ shard: "matrix", reports }, 1, job).code).toBe(0);
  });

  it("merges the downloaded shards inside the folder that it uploads", async () => {
    const reports = mkdtempSync(join(bin, "reports-"));
    const job = { id: "result", index: 0, total: 1, temp: mkdtempSync(join(bin, "temp-")) };
    // The second is what this job has uploaded in an earlier attempt.
    for (const name of ["one", "faultline-result"])
      mkdirSync(join(job.temp, "faultline-shards", name), { recursive: true });
    const { code, args } = run({ command: "merge", reports }, 1, job);
    expect(args.slice(2, 6)).toEqual(["merge", join(reports, "shards"), "--reports", reports]);
    expect(await strangersIn(args.slice(2))).toEqual([]);
    expect(readdirSync(join(reports, "shards"))).toEqual(["one"]);
    expect(code).toBe(1);
  });

  it("replaces the artifact of an earlier attempt", () => {
    const uploads = action.runs.steps.filter(({ uses }) => uses?.startsWith("actions/upload-artifact"));
    expect(uploads.map((step) => step.with?.["overwrite"])).toEqual([true, true]);
  });

  it("refuses a require-accepted that is neither true nor false", () => {
    expect(run({ "require-accepted": "yes" })).toMatchObject({ code: 2, args: [] });
  });

  it("refuses another command", () => {
    expect(run({ command: "rm" })).toMatchObject({ code: 2, args: [] });
  });

  it("is in the package", () => {
    const { files } = JSON.parse(readFileSync("package.json", "utf8")) as { files: string[] };
    expect(files).toContain("action.yml");
  });
});

describe("the image", () => {
  const file = DockerfileParser.parse(readFileSync("Dockerfile", "utf8"));
  const instructions = file.getInstructions().map((one) => [one.getKeyword(), one.getArgumentsContent() ?? ""]);
  const last = (keyword: string): string | undefined => instructions.findLast(([name]) => name === keyword)?.[1];

  it("copies what is there and what its context has", () => {
    const kept = readFileSync(".dockerignore", "utf8")
      .split("\n")
      .flatMap((line) => /^!(.*)/.exec(line)?.[1] ?? []);
    const sources = file.getCOPYs().flatMap((copy: Copy) => {
      const isFromStage = copy.getFlags().some((flag) => flag.getName() === "from");
      return isFromStage
        ? []
        : copy
            .getArguments()
            .slice(0, -1)
            .map((argument) => argument.getValue());
    });
    for (const source of sources) expect(existsSync(source.replace(/^\.\//, "")), source).toBe(true);
    const built = [".", "package.json", "package-lock.json", "tsconfig.json", "tsconfig.build.json", "scripts", "src"];
    expect([".", ...kept].toSorted()).toEqual([...new Set([...built, ...sources])].toSorted());
    expect(instructions.map(([, line]) => line).join()).toMatch(/npm run native.*apt-get install .* postgresql /);
  });

  it("has the files of the package that a command reads", () => {
    const { files, bin: commands } = JSON.parse(readFileSync("package.json", "utf8")) as {
      files: string[];
      bin: { faultline: string };
    };
    const copied = file.getCOPYs().map((copy: Copy) => copy.getArguments().at(-1)?.getValue().replace("./", ""));
    const read = files.filter((name) => !/^!|^docs|^reports|^Dockerfile|\.(yml|md)$/.test(name));
    expect(copied).toEqual(expect.arrayContaining(read.map((name) => name.split("/")[0])));
    expect(last("RUN")).toContain(`/opt/faultline/${commands.faultline} /usr/local/bin/faultline`);
  });

  it("is small, is not root, and is the command line", () => {
    expect(instructions.filter(([name]) => name === "FROM").map(([, image]) => image)).toEqual([
      "node:26-slim AS build",
      "node:26-slim",
    ]);
    expect(last("USER")).toBe("node");
    expect(last("ENTRYPOINT")).toBe('["faultline"]');
    const known = "FROM WORKDIR COPY RUN ENV USER ENTRYPOINT CMD".split(" ");
    expect(instructions.filter(([name = ""]) => !known.includes(name))).toEqual([]);
  });
});

describe("the job of Kubernetes", () => {
  interface Job {
    readonly apiVersion: string;
    readonly kind: string;
    readonly spec: {
      readonly completionMode: string;
      readonly completions: number;
      readonly podFailurePolicy: {
        readonly rules: readonly { onExitCodes?: { containerName: string; values: number[] } }[];
      };
      readonly template: {
        readonly spec: {
          readonly restartPolicy: string;
          readonly securityContext: Readonly<Record<string, unknown>>;
          readonly containers: readonly {
            name: string;
            command: string[];
            args: string[];
            volumeMounts: { name: string }[];
          }[];
          readonly volumes: readonly { name: string }[];
        };
      };
    };
  }
  const job = parse(readFileSync("examples/kubernetes/sweep-job.yaml", "utf8")) as Job;
  const { spec } = job;
  const pod = spec.template.spec;
  const [container] = pod.containers;

  it("is an Indexed Job whose policy is one that Kubernetes takes", () => {
    expect(job).toMatchObject({ apiVersion: "batch/v1", kind: "Job", spec: { completionMode: "Indexed" } });
    // A policy of failures, and limits by index, are for pods that are never restarted in place.
    expect(pod.restartPolicy).toBe("Never");
    const [rule] = spec.podFailurePolicy.rules;
    expect(rule?.onExitCodes).toEqual({ containerName: container?.name, operator: "In", values: [1, 2, 3, 4, 5] });
    expect(pod.volumes.map(({ name }) => name)).toEqual(container?.volumeMounts.map(({ name }) => name));
  });

  it("may write to a volume that is new, and so belongs to root", () => {
    // The user `node` of the image has the number 1000.
    expect(pod.securityContext).toMatchObject({ runAsUser: 1000, fsGroup: 1000 });
  });

  it("runs every shard once", async () => {
    shim("faultline");
    const shards: (string | undefined)[] = [];
    for (let index = 0; index < spec.completions; index++) {
      const { args } = called(container?.args[0] ?? "", { JOB_COMPLETION_INDEX: String(index) });
      expect(await strangersIn(args)).toEqual([]);
      shards.push(args[args.indexOf("--shard") + 1]);
    }
    const all = String(spec.completions);
    expect(shards).toEqual(Array.from({ length: spec.completions }, (_, i) => `${String(i + 1)}/${all}`));
  });
});
