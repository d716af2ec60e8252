import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  countImportedLines,
  findCycle,
  forbiddenImports,
  importsOf,
  namesFrom,
  folderOf,
  textsOf,
} from "./architecture-check.ts";
import { FOLDERS } from "./architecture-table.ts";
import { PACKS } from "../src/packs/list.ts";

const SRC = join(import.meta.dirname, "..", "src");

function sources(): Map<string, string> {
  const entries = readdirSync(SRC, { recursive: true, withFileTypes: true }).filter(
    (entry) => entry.isFile() && /\.tsx?$/.test(entry.name),
  );
  const files = entries.map((entry) => join(entry.parentPath, entry.name));
  return new Map(files.map((file) => [file.slice(SRC.length + 1).replaceAll("\\", "/"), readFileSync(file, "utf8")]));
}

const plant = (files: Readonly<Record<string, string>>): Map<string, string> => new Map(Object.entries(files));

describe("architecture of src/", () => {
  it("imports only what the table allows", () => {
    expect(forbiddenImports(sources())).toEqual([]);
  });

  it("starts simulations only in examine", () => {
    const starters = [...sources()].flatMap(([path, text]) => (/\b(runOnce|runReliably)\(/.test(text) ? path : []));
    expect(starters).toContain("examine/runs/runs.ts");
    expect(starters.filter((path) => !/^(examine|lab\/run)\//.test(path))).toEqual([]);
  });

  it.each([
    ["what a pack says about the end of a node", /\.atEnd\?\.\(.*config|\.stores\?\.\(/],
    ["the signs of a leader among replicas", /\.wasPrimary\b|\bchooseEvidence\(undefined/],
  ])("reads %s only in the model", (_, sign) => {
    const readers = [...sources()].flatMap(([path, text]) => (sign.test(text) ? path.replace(/\/.*/, "") : []));
    expect([...new Set(readers)]).toEqual(["model"]);
  });

  it("has no cycle of imports", () => {
    expect(findCycle(sources()).join(" → ")).toBe("");
  });

  it("has no two top folders that import each other, even through others", () => {
    const top = (file: string): string => file.replace(/\/.*/, "");
    const imports = new Map<string, string>();
    for (const [file, text] of sources())
      for (const { from } of file.includes("/") ? namesFrom(file, text) : [])
        if (top(from) !== top(file)) imports.set(top(file), `${imports.get(top(file)) ?? ""}import "./${top(from)}";`);
    expect(imports.size).toBeGreaterThan(20);
    expect(findCycle(imports).join(" → ")).toBe("");
  });

  it("has a table whose every name is a folder", () => {
    const folders = new Set([...FOLDERS.map(({ path }) => path), "programs/protocols", "*"]);
    expect(FOLDERS.flatMap(({ mayImport }) => mayImport).filter((name) => !folders.has(name))).toEqual([]);
  });
});

describe("the engine", () => {
  const isEngine = (file: string): boolean =>
    /^(data|text|trace|results|topology|history|sim|lab|catalog|service|races|explain|report|runner|suite|search)\//.test(
      file,
    );
  const parts = PACKS.flatMap(({ programs = [], workloads = [], checkers = [], faults = [] }) => [
    ...[...programs, ...workloads, ...checkers].map(({ name }) => name),
    ...faults.map(({ kind }) => kind),
  ]);
  // These are also the names of a kind of history, of parts of the API of Node.js, of a key of nodes and its value, and
  // of a moment of the search.
  const common = ["kv", "sessions", "http", "locks", "command", "maelstrom", "broadcast"];
  // The checkers of `history` have the same subjects as the workloads that feed them.
  const models = "workloads register set counter bank queue lock unique-ids list-append log isolation".split(" ");
  const names = [...PACKS.map(({ name }) => name), ...parts, "raft"].filter(
    (name) => !common.includes(name) && !models.includes(name),
  );
  const isNamed = new RegExp(`(?<![\\w-])(${names.join("|")})(?![\\w-])`);
  const naming = (files: ReadonlyMap<string, string>): string[] =>
    [...files]
      .filter(([file]) => isEngine(file))
      .flatMap(([file, text]) => textsOf(text).flatMap((one) => (isNamed.test(one) ? `${file}: ${one}` : [])));

  it("names no pack, and no program, workload, fault or rule of one", () => {
    expect(naming(sources())).toEqual([]);
  });

  it.each(["ha-node", "no-lost-ack", "redis-down", "receipts", "point:raft.commit"])(
    "would be caught naming %s",
    (name) => {
      expect(naming(plant({ "lab/run/x.ts": `const x = "${name}";` }))).toHaveLength(1);
    },
  );

  it("compares the programs of two nodes only in topology", () => {
    const comparison = /\b(program|software|command)\b[^;\n=&|]*[!=]== [\w.?#]*(\.program|\.software|[pP]rograms\b)/;
    const comparing = [...sources()].filter(([file, text]) => isEngine(file) && comparison.test(text));
    expect(comparing.map(([file]) => file).filter((file) => !file.startsWith("topology/"))).toEqual([]);
    for (const code of ["a.program !== b?.program", "a.software === b.software"]) expect(code).toMatch(comparison);
  });

  it("imports a pack only through the lists and the files of public names, as do the command line and the integrations", () => {
    const imports = [...sources()]
      // `record` reads the HTTP and the SQL of real processes, with the parsers of those packs.
      .filter(([file]) => !file.startsWith("packs/") && !file.startsWith("adopt/record/"))
      .flatMap(([, text]) => importsOf(text).flatMap((path) => /\/packs\/(.*)/.exec(path)?.[1] ?? []));
    expect([...new Set(imports)].sort()).toEqual(["compat.ts", "faults.ts", "list.ts", "on-demand.ts", "service.ts"]);
  });
});

describe("the lab and the folders above it", () => {
  const methods = "GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS";
  const commands = "SET(?:NX|EX)?|DEL|INCR\\w*|[LR]PUSH|XADD|EVAL\\w*|WATCH|MULTI|EXEC|Lua";
  const sql = "SELECT|INSERT|UPDATE|BEGIN|COMMIT|ROLLBACK|SAVEPOINT|CONFLICT|SQL|sqlstate";
  const isProtocol = new RegExp(`\\b(${methods}|${commands}|${sql})\\b|^(http|resp)$`);
  // An error message may show a scenario's line as an example.
  const withoutExample = (text: string): string => text.replace(/such as .*/s, "");
  const naming = (files: ReadonlyMap<string, string>): string[] =>
    [...files]
      .filter(([file]) => /^(lab|catalog|service|races|explain|report|runner|suite|search)\//.test(file))
      .flatMap(([file, text]) =>
        textsOf(text, true).flatMap((one) => (isProtocol.test(withoutExample(one)) ? `${file}: ${one}` : [])),
      );

  it("names no HTTP method, Redis command or SQL", () => {
    expect(naming(sources())).toEqual([]);
  });

  it.each([
    'op.startsWith("GET ")',
    "/^(XADD|INCR\\w*) /.test(op)",
    "`Read with FOR UPDATE ${x}`",
    'protocol === "http"',
  ])("would be caught at %s", (code) => expect(naming(plant({ "explain/x.ts": code }))).toHaveLength(1));

  it.each(["races", "explain", "service/tasks", "report", "runner", "survey", "search", "adopt", "cli"])(
    "keeps a run from importing %s",
    (folder) => expect(forbiddenImports(plant({ "lab/run/x.ts": `import "../../${folder}/y.ts";` }))).toHaveLength(1),
  );

  it("keeps every folder of the lab from importing the service, even a type", () => {
    const labFolders = FOLDERS.filter(({ path }) => path.startsWith("lab/"));
    const permitted = labFolders.flatMap(({ mayImport }) => mayImport);
    expect(permitted.filter((folder) => folder === "*" || folder.startsWith("service"))).toEqual([]);
    expect(forbiddenImports(plant({ "lab/run/x.ts": 'import type { Y } from "../../service/y.ts";' }))).toHaveLength(1);
  });

  it("keeps every folder of the lab from importing the suite", () => {
    const permitted = FOLDERS.filter(({ path }) => path.startsWith("lab/")).flatMap(({ mayImport }) => mayImport);
    expect(permitted.filter((folder) => folder.startsWith("suite"))).toEqual([]);
  });

  it("keeps what one run imports, without types and packs, under 41,000 lines", () => {
    expect(countImportedLines(sources(), "lab/run/run-once.ts")).toBeLessThan(41_000);
  });

  it.each([
    ["service/runs/x.ts", "../../runner/y.ts"],
    ["runner/x.ts", "../search/findings/y.ts"],
    ["lab/run/x.ts", "../../suite/y.ts"],
    ["runner/x.ts", "../suite/y.ts"],
    ["suite/x.ts", "../search/sweep/y.ts"],
    ["suite/x.ts", "../output/y.ts"],
    ["suite/incidents/x.ts", "../y.ts"],
    ["search/sweep/x.ts", "../../output/y.ts"],
    ["output/x.ts", "../cli/y.ts"],
    ["output/x.ts", "../results/account/main-failure.ts"],
    ["report/model/x.ts", "../../results/account/main-failure.ts"],
    ["integrations/tests/x.ts", "../../results/account/main-failure.ts"],
    ["suite/x.ts", "../results/account/main-failure.ts"],
    ["integrations/tests/x.ts", "../../cli/y.ts"],
    ["search/findings/x.ts", "../strategies/y.ts"],
    ["search/strategies/x.ts", "../sweep/y.ts"],
    ["search/shrink/x.ts", "../sweep/y.ts"],
    ["hosts/command/x.ts", "../threaded/y.ts"],
    ["hosts/process/x.ts", "../command/y.ts"],
    ["components/write-fence/x.ts", "../split-brain/y.ts"],
    ["components/lock/x.ts", "../../programs/y.ts"],
    ["components/lock/x.ts", "../../text/y.ts"],
    ["data/x.ts", "../text/y.ts"],
    ["text/x.ts", "../trace/y.ts"],
    ["trace/x.ts", "../results/y.ts"],
    ["results/x.ts", "../sim/y.ts"],
  ])("keeps %s from importing %s, even a type", (file, path) => {
    expect(forbiddenImports(plant({ [file]: `import type { Y } from "${path}";` }))).toHaveLength(1);
  });

  it("keeps adopt from importing the command line", () => {
    expect(forbiddenImports(plant({ "adopt/init/x.ts": 'import "../../output/console/output.ts";' }))).toHaveLength(1);
  });
});

it("only `examine` starts an explanation", () => {
  const starters = [...sources()].filter(([, text]) =>
    importsOf(text).some((path) => path.endsWith("/explain-run.ts")),
  );
  expect(starters.map(([file]) => file)).toEqual(["examine/examine.ts"]);
});

describe("the faults", () => {
  const files = [...sources()].filter(([file]) => file.startsWith("sim/faults/"));
  const findFamily = (file: string): string | undefined => /^sim\/faults\/(\w+)\//.exec(file)?.[1];

  it("are each in the folder of their family", () => {
    const folders = { network: "network", clocks: "clock", processes: "process", disks: "disk", services: "service" };
    const kinds = files.flatMap(([file, text]) => {
      const family = /^ {2}family: "(\w+)"/m.exec(text)?.[1] as keyof typeof folders | undefined;
      return family === undefined ? [] : { file, folder: folders[family] };
    });
    expect(kinds.length).toBeGreaterThan(50);
    expect(kinds.filter(({ file, folder }) => findFamily(file) !== folder)).toEqual([]);
  });

  it("import no other family, except that a crash also acts on the disk", () => {
    const crossings = files.flatMap(([file, text]) => {
      const families = new Set(
        [file, ...namesFrom(file, text).map(({ from }) => from)].flatMap((one) => findFamily(one) ?? []),
      );
      return findFamily(file) !== undefined && families.size > 1 ? file : [];
    });
    expect(crossings).toEqual(["sim/faults/process/crash.ts"]);
  });
});

describe("JUnit, GitHub and the page of many runs", () => {
  it("read test results, and not the result of a run, a suite or a sweep", () => {
    const formats = [...sources()].filter(([file]) => /^output\/(junit|github[\w-]*|html)\.ts$/.test(file));
    const isOfCommand = /\/(results\/result|sweep\/result|suite\/suite|suite\/tests|reporter|sweep-report)\.ts$/;
    expect(formats.length).toBeGreaterThanOrEqual(3);
    expect(formats.flatMap(([, text]) => importsOf(text)).filter((path) => isOfCommand.test(path))).toEqual([]);
  });
});

describe("the rules and stories of the components", () => {
  // `redis` and `ofd` are also the names of a protocol, a setting and a state, so only a comparison with them counts.
  const namesProgram = /ha-node|pos-adapter|ryw-proxy|isolation-device/;
  const readsProgram = /\.program\b|[{,] program\b|\bprogram ===/;
  const findNaming = (files: ReadonlyMap<string, string>) =>
    [...files]
      .filter(([file]) => file.startsWith("packs/component-rules/"))
      .filter(([file]) => !/\/(programs|workloads|faults)\/|\/(workload|incidents|pack)\.ts$/.test(file))
      .filter(([, text]) => textsOf(text, true).some((one) => namesProgram.test(one)) || readsProgram.test(text))
      .map(([file]) => file);

  it("name no program, and do not ask a node for its program", () => {
    expect(findNaming(sources())).toEqual([]);
  });

  it.each(['const name = "ha-node";', 'node.program === "redis"', "nodes.filter(({ program }) => has(program))"])(
    "would be caught at %s",
    (code) => expect(findNaming(plant({ "packs/component-rules/lock/rules/x.ts": code }))).toHaveLength(1),
  );
});

describe("the built-in packs", () => {
  const files = sources();

  it("import nothing of the engine but what `faultline`, `faultline/pack` and pack-api/internal.ts list", () => {
    const exported = ["index.ts", "pack-api/index.ts", "pack-api/internal.ts"].flatMap((file) =>
      namesFrom(file, files.get(file)!),
    );
    const hidden = [...files]
      .filter(([file]) => /^packs\/[^/]+\//.test(file))
      .flatMap(([file, text]) => namesFrom(file, text))
      .filter(({ from }) =>
        /^(lab|catalog|service|sim|data|text|trace|results|history|report|ports(?!\/defaults))\//.test(from),
      )
      .filter(
        ({ name, from }) => !exported.some((one) => one.name === name || (one.name === "*" && one.from === from)),
      );
    expect([...new Set(hidden.map(({ name, from }) => `${name} of ${from}`))]).toEqual([]);
  });

  it("need each name of pack-api/internal.ts, and none of those is public", () => {
    const listNames = (paths: readonly string[]): Set<string> =>
      new Set(paths.flatMap((file) => namesFrom(file, files.get(file)!).map(({ name }) => name)));
    const imported = listNames([...files.keys()].filter((file) => file.startsWith("packs/")));
    const exported = listNames(["index.ts", "pack-api/index.ts"]);
    expect(
      [...listNames(["pack-api/internal.ts"])].filter((name) => !imported.has(name) || exported.has(name)),
    ).toEqual([]);
  });
});

describe("the architecture test itself", () => {
  it.each([
    [
      "a component that knows the simulator",
      "components/raft/raft.ts",
      `import { Kernel } from "../../sim/kernel/kernel.ts";`,
    ],
    ["a component that writes records", "components/hlc/hlc.ts", `import type { Trace } from "../../trace/trace.ts";`],
    ["a component that knows one to its right", "components/lock/lock.ts", `import { Raft } from "../raft/raft.ts";`],
    ["a component that reads files", "components/raft/log.ts", `import { readFile } from "node:fs/promises";`],
    [
      "a checker that looks into a component",
      "lab/checkers/x.ts",
      `import { Raft } from "../../components/raft/raft.ts";`,
    ],
    ["an engine that knows a pack", "lab/run/story.ts", `import { ha } from "../../packs/component-rules/ha/pack.ts";`],
    ["a station that reaches back", "lab/scenario/load.ts", `const run = await import("../run/run.ts");`],
    [
      "a live port in the simulator",
      "sim/disk/sim-disk.ts",
      `import { FsDisk } from "../../ports/defaults/fs-disk.ts";`,
    ],
    ["a file outside every folder", "helpers/misc.ts", ``],
  ])("finds %s", (_what, file, text) => {
    expect(forbiddenImports(plant({ [file]: text }))).toHaveLength(1);
  });

  it("lets a component know those to its left", () => {
    const files = plant({
      "components/raft/raft.ts": `import { x } from "../lock/lock.ts"; import type { Clock } from "../../ports/clock.ts";`,
    });
    expect(forbiddenImports(files)).toEqual([]);
  });

  it("finds a cycle", () => {
    const files = plant({
      "sim/a.ts": `import "./b.ts";`,
      "sim/b.ts": `import type { C } from "./c.ts";`,
      "sim/c.ts": `export { b } from "./b.ts";`,
    });
    expect(findCycle(files)).toEqual(["sim/b.ts", "sim/c.ts", "sim/b.ts"]);
  });

  it("reads every way to import, and the longest folder", () => {
    const text = `import a from "a"; import type { B } from "b"; export * from "c"; const d = import("d"); type E = import("e").E;`;
    expect(importsOf(text)).toEqual(["a", "b", "c", "d", "e"]);
    expect([folderOf("sim/kernel/rng.ts")?.path, folderOf("sim/world.ts")?.path]).toEqual(["sim/kernel", "sim"]);
  });
});
