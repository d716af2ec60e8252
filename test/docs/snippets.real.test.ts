import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import ts from "typescript";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { loadScenarioFile } from "../../src/lab/scenario/load.ts";
import { checkScenario } from "../../src/lab/scenario/validate.ts";
import { TICKETS } from "../../src/adopt/init/tickets-template.ts";
import { CONFIG_FILE, placeOf, readersFolder } from "./readers-folder.ts";
import { commandsOf, missingLine } from "./snippets.ts";
import { strangersIn } from "./cli-flags.ts";
import { configSchema } from "../../src/cli/config/config-schema.ts";
import { createCatalog, findCatalog } from "../../src/catalog/catalog.ts";

const { folder, snippets, of } = readersFolder();
afterAll(() => rmSync(folder, { recursive: true }));

/** A scenario in which a list of faults, or a few keys, stand for themselves. */
const AROUND = {
  name: "around",
  nodes: [{ program: "ha-node", count: 5 }],
  faults: [
    { id: "cut", kind: "partition", shape: "split", groups: [["leader", "n5"], ["rest"]], at: "10s", for: "10s" },
  ],
  duration: "60s",
};

/** The same for the keys that compare or follow requests, which need a list of them and no faults. */
const SERVICE = {
  name: "around",
  nodes: ["api", "pay"].map((name) => ({ name, program: "http-stub" })),
  workload: [{ kind: "http", target: "http://api", steps: [{ request: "POST /views" }] }],
  duration: "60s",
};

/** The same for the operator's faults and the rules about printed values, which need Linux programs. */
const CLUSTER = {
  name: "around",
  nodes: [
    {
      name: "n",
      command: ["etcd"],
      count: 3,
      operator: { join: { exec: ["etcdctl", "member", "add"] }, leave: { exec: ["etcdctl", "member", "remove"] } },
    },
  ],
  duration: "60s",
};

function scenarioAround(text: string) {
  if (/\b(serializable|overlap|leads-to)\b|http:\/\/api/.test(text)) return SERVICE;
  return /kind: exec\b|never-decreases|nodes-converge|survives-restart/.test(text) ? CLUSTER : AROUND;
}

describe("the pages", () => {
  it("have no block of a kind that nothing tests", () => {
    const known = ["yaml", "ts", "js", "sh", "shell", "text", ""];
    expect(snippets.filter(({ language }) => !known.includes(language)).map(placeOf)).toEqual([]);
  });

  it("name each file once", () => {
    const files = snippets.flatMap(({ file }) => file ?? []);
    expect(files).toEqual([...new Set(files)]);
  });

  // These need the reader's own project. The tutorials run the same verbs.
  it("have only verbs and options that exist in their `shell` blocks", async () => {
    const commands = of("shell").flatMap(([, snippet]) => commandsOf(snippet));
    expect(commands.map(({ args }) => args[0])).toContain("record");
    for (const { args, line } of commands) {
      const own = args.slice(0, args.includes("--") ? args.indexOf("--") : undefined);
      expect(await strangersIn(own), line).toEqual([]);
    }
  });

  it("show a valid config file", () => {
    const { text = "" } = snippets.find(({ file }) => file === CONFIG_FILE) ?? {};
    expect(configSchema.parse(parse(text))).toEqual({ scenarios: ["scenarios"], seeds: "1..200" });
  });

  it("show the program that init writes as it is", () => {
    expect(snippets.find(({ file }) => file === "tickets.ts")?.text.replace(/^.*\n/, "")).toBe(TICKETS);
  });
});

/** The file of the repository that a block shows, named by its first line. */
const SHOWN = /^(?:#|\/\/) ((?:examples|scenarios)\/\S+)\n/;

describe("YAML", () => {
  // Workflows and manifests are for other loaders: ci.test.ts has them.
  const scenarios = of("yaml").filter(
    ([, { text, file }]) => file !== CONFIG_FILE && !/^(jobs|steps|apiVersion):/m.test(text),
  );
  it.each(scenarios.filter(([, { text }]) => SHOWN.test(text)))("at %s is part of the example", (_, { text }) => {
    const example = readFileSync(SHOWN.exec(text)?.[1] ?? "", "utf8");
    expect(example.replace(/^about: .*\n/m, "")).toContain(text.replace(SHOWN, ""));
  });

  it.each(scenarios.filter(([, { text }]) => !SHOWN.test(text)))(
    "at %s is what the loader takes",
    async (_, { text, file }) => {
      const value: unknown = parse(text);
      if (file !== undefined) {
        const load = loadScenarioFile({
          path: join(folder, file),
          findCatalog,
          packageModule: () => import("../../src/index.ts"),
        });
        // The one that shows an error is run, and its message compared, with the commands.
        await (file === "typo.yaml" ? expect(load).rejects.toThrow("SCENARIO_UNKNOWN_NODE") : load);
      } else if (value !== null) {
        const base = scenarioAround(text);
        // These faults need their server.
        const nodes = [
          ...base.nodes,
          ...(text.includes("kind: mongodb-") ? [{ program: "mongodb", name: "mongo" }] : []),
          ...(text.includes("kind: ofd-") ? [{ program: "ofd", name: "tax" }] : []),
          ...(text.includes("kind: stub-") ? [{ program: "http-stub", name: "stub" }] : []),
          ...(text.includes("kind: postgres-") ? [{ program: "postgres", name: "pg" }] : []),
          ...(text.includes("kind: redis-old-primary") ? [{ program: "redis", name: "locks" }] : []),
        ];
        const around = Array.isArray(value) ? { ...base, nodes, faults: value as unknown[] } : { ...base, ...value };
        expect(checkScenario(around, createCatalog()).problems).toEqual([]);
      }
    },
  );
});

describe("TypeScript", () => {
  const parts = of("ts", "js").filter(([, { text }]) => SHOWN.test(text));
  it.each(parts)("at %s is a part of the example", (_, { text }) => {
    const example = readFileSync(SHOWN.exec(text)?.[1] ?? "", "utf8");
    expect(missingLine(example, text.replace(SHOWN, ""))).toBeUndefined();
  });

  it("compiles against the package as a reader's strict project would", () => {
    const examples = ["components", "clients", "faults", "checkers", "nodes"].flatMap((name) =>
      readdirSync(`examples/${name}`).flatMap((file) => (file.endsWith(".ts") ? resolve("examples", name, file) : [])),
    );
    const files = snippets
      .filter(({ language, text }) => language === "ts" && !SHOWN.test(text))
      .map(({ file, page, line }) => {
        expect(file, `${page}:${String(line)} names its file`).toBeDefined();
        return join(folder, file ?? "");
      });
    const program = ts.createProgram([...files, ...examples], {
      target: ts.ScriptTarget.ES2025,
      lib: ["lib.es2025.d.ts"],
      module: ts.ModuleKind.NodeNext,
      moduleResolution: ts.ModuleResolutionKind.NodeNext,
      types: ["node"],
      typeRoots: [resolve("node_modules/@types")],
      strict: true,
      noUncheckedIndexedAccess: true,
      exactOptionalPropertyTypes: true,
      allowImportingTsExtensions: true,
      skipLibCheck: true,
      noEmit: true,
    });
    const problems = ts.getPreEmitDiagnostics(program).map(({ file, messageText }) => {
      return `${file?.fileName ?? ""}: ${ts.flattenDiagnosticMessageText(messageText, "\n")}`;
    });
    expect(problems).toEqual([]);
  });
});
