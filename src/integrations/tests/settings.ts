import { inspect } from "node:util";
import { parseSeeds, type SeedList } from "../../runner/seeds.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { hashText } from "../../data/hash.ts";

type Env = Readonly<Record<string, string | undefined>>;

/** `"1..50"`, `"7,nightly-3"`, or a list of seeds. */
export type Seeds = string | readonly (string | number)[];

/**
 * The seeds a test runs: `FAULTLINE_SEED` (one), else `FAULTLINE_SEEDS`, else those of the test, else `"1"`.
 *
 * @throws {ScenarioError} `SEEDS`, which names where the text stands that is no list of seeds.
 */
export function seedsOf(given: Seeds | undefined, env: Env): SeedList {
  requireSeeds(given);
  const [place, text] =
    (["FAULTLINE_SEED", "FAULTLINE_SEEDS"] as const)
      .map((name) => [name, env[name] ?? ""] as const)
      .find(([, value]) => value !== "") ??
    (["seeds", typeof given === "string" ? given : (given ?? ["1"]).join(",")] as const);
  try {
    return parseSeeds(text);
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    throw new ScenarioError(
      error.problems.map((problem) => ({ ...problem, file: place })),
      { cause: error },
    );
  }
}

/** A number alone could be a seed or a count. */
function requireSeeds(given: unknown): void {
  if (given === undefined || typeof given === "string" || Array.isArray(given)) return;
  const n = typeof given === "number" ? given : 50;
  const expected = `a text or a list, such as "1..${n}" for ${n} seeds, or [${n}] for that one seed`;
  throw new ScenarioError({ code: "SEEDS", file: "seeds", message: "Invalid seeds.", expected, got: inspect(given) });
}

/** Folder for reports: `FAULTLINE_REPORTS`, the test's own setting, or `reports`; `undefined` if disabled. */
export function reportsOf(given: string | false | undefined, env: Env): string | undefined {
  if (given === false || ["false", "0"].includes(env["FAULTLINE_REPORT"] ?? "")) return undefined;
  const folder = env["FAULTLINE_REPORTS"] ?? "";
  return folder === "" ? (given ?? "reports") : folder;
}

/** When a test writes its report. */
export type ReportWhen = "on-failure" | "always";

/** True if a passing run gets a report too, by `FAULTLINE_REPORT=always` or by the test's own setting. */
export function reportsPasses(given: ReportWhen | undefined, env: Env): boolean {
  if (![undefined, "on-failure", "always"].includes(given)) {
    const expected = '"on-failure" or "always"; the option reports names the folder, or is false for none';
    throw new ScenarioError({
      code: "REPORT",
      file: "report",
      message: "Invalid option.",
      expected,
      got: inspect(given),
    });
  }
  return given === "always" || env["FAULTLINE_REPORT"] === "always";
}

/** True if `FAULTLINE_STRICT` makes every scenario strict. */
export function isStrictEnv(env: Env): boolean {
  return ["true", "1"].includes(env["FAULTLINE_STRICT"] ?? "");
}

export interface Beginning {
  readonly seed: number;
  readonly path?: string;
}

const BEGINNING = /^(-?\d{1,10})(?::(\d+(?::\d+)*))?$/;

/**
 * Where a search of plans begins: `FAULTLINE_EXPLORE` (`1234`, `1234:5` or `random`), else what the test says, else what its name
 * gives, so that a test that passes today passes tomorrow.
 *
 * @throws {ScenarioError} `EXPLORE` for a variable that is neither.
 */
export function beginningOf(given: Partial<Beginning>, name: string, env: Env): Beginning {
  const text = env["FAULTLINE_EXPLORE"] ?? "";
  if (text === "random") return { seed: Math.floor(Math.random() * 2 ** 32) | 0 };
  if (text !== "") {
    const [, seed, path] = BEGINNING.exec(text) ?? [];
    if (seed !== undefined) return { seed: Number(seed), ...(path === undefined ? {} : { path }) };
    throw new ScenarioError([
      {
        code: "EXPLORE",
        path: [],
        file: "FAULTLINE_EXPLORE",
        message: "Invalid start.",
        expected: "random, a seed, or the seed and path printed by a failure, such as 1234:5",
        got: JSON.stringify(text),
      },
    ]);
  }
  const { path } = given;
  return { seed: given.seed ?? hashText(`explore/${name}`)[0] | 0, ...(path === undefined ? {} : { path }) };
}
