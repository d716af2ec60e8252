import { readFileSync } from "node:fs";
import { dirname, isAbsolute, join, resolve } from "node:path";
import type { YamlSource } from "../../lab/scenario/load-yaml.ts";
import { decodeText } from "../../lab/scenario/decode-text.ts";
import { explainIssues } from "../../lab/scenario/explain.ts";
import { fileKind } from "../../lab/scenario/load-kinds.ts";
import { pathText, ScenarioError, type Path, type Problem } from "../../lab/scenario/problems.ts";
import { configSchema, type Config } from "./config-schema.ts";
import { configsNear } from "./find-config.ts";
import { relative, withSlashes } from "../../text/paths.ts";

/**
 * Reads a config file; its paths become relative to the working directory.
 *
 * @throws {ScenarioError} with every problem, each with the file and the key.
 */
export async function loadConfig(file: string, cwd: string): Promise<Config> {
  const text = decodeText(readBytes(file, cwd), file, "CONFIG");
  const isData = fileKind(file) === "data";
  const yaml = isData ? (await import("../../lab/scenario/load-yaml.ts")).readYaml(text) : undefined;
  if (yaml !== undefined && yaml.problems.length > 0)
    throw new ScenarioError(yaml.problems.map((problem) => ({ ...problem, file, code: "CONFIG_SYNTAX" })));
  const raw = yaml === undefined ? await runCode(file, cwd) : yaml.value;
  return atPlace(
    checkConfig(raw, (problem) => placed(problem, file, yaml)),
    dirname(file),
  );
}

/**
 * Checks settings as written.
 *
 * @param place  Says where a problem is.
 * @throws {ScenarioError} with every problem.
 */
export function checkConfig(raw: unknown, place: (problem: Problem) => Problem): Config {
  const parsed = configSchema.safeParse(raw, { jitless: true });
  if (parsed.success) return parsed.data;
  const nameOf = (path: Path): string => (path.length === 0 ? "The configuration" : `"${pathText(path)}"`);
  const problems = explainIssues(parsed.error.issues, { input: raw, schema: configSchema, nameOf }).map((problem) => ({
    ...problem,
    code: problem.code.replace(/^SCENARIO_/, "CONFIG_"),
  }));
  throw new ScenarioError(problems.map(place));
}

function placed(problem: Problem, file: string, yaml: YamlSource | undefined): Problem {
  const isAboutKey = problem.code === "CONFIG_UNKNOWN_KEY";
  return { ...problem, file, ...yaml?.locate(problem.path, isAboutKey ? "key" : "value") };
}

function readBytes(file: string, cwd: string): Uint8Array {
  try {
    return readFileSync(resolve(cwd, file));
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? "?";
    const [near] = configsNear(resolve(cwd, file));
    const problem: Problem = {
      code: "CONFIG_NOT_FOUND",
      path: [],
      file,
      message: `The config file cannot be read (${code}).`,
      expected: "a .ts, .js, .yaml or .json file with settings",
      ...(near === undefined ? {} : { nearest: relative(cwd, near) }),
    };
    throw new ScenarioError([problem], { cause: error });
  }
}

async function runCode(file: string, cwd: string): Promise<unknown> {
  const [{ loadModule }, { packageModules }, faultline] = await Promise.all([
    import("../../lab/scenario/load-module.ts"),
    import("../../runner/package-files.ts"),
    import("../../index.ts"),
  ]);
  const path = resolve(cwd, file);
  const modules = Object.defineProperty(packageModules(), "faultline", { value: faultline, enumerable: true });
  try {
    const module = await loadModule({ path, modules, isNew: false, isKept: false });
    if (module.default === undefined) throw refusal(file, "The file has no default export.");
    return module.default;
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const named = (problem: Problem): Problem => ({
      ...problem,
      code: problem.code.replace(/^SCENARIO_/, "CONFIG_"),
      ...(problem.file === path ? { file } : {}),
    });
    throw new ScenarioError(error.problems.map(named), { cause: error });
  }
}

function refusal(file: string, message: string): ScenarioError {
  const expected = "export default defineConfig({ … })";
  return new ScenarioError({ code: "CONFIG_CODE", file, message, expected });
}

/** Paths as seen from where the file's folder is seen from. */
function atPlace(config: Config, folder: string): Config {
  const at = (path: string): string => (isAbsolute(path) ? path : withSlashes(join(folder, path)));
  const { scenarios, reports, outputFiles } = config;
  return {
    ...config,
    ...(scenarios === undefined ? {} : { scenarios: scenarios.map(at) }),
    ...(reports === undefined ? {} : { reports: at(reports) }),
    ...(outputFiles === undefined
      ? {}
      : {
          outputFiles: Object.fromEntries(
            Object.entries(outputFiles).flatMap(([name, path]) => (path === undefined ? [] : [[name, at(path)]])),
          ),
        }),
  };
}
