import { constants } from "node:fs";
import { access, mkdir } from "node:fs/promises";
import { basename, dirname, extname } from "node:path";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { ignoreReports } from "../report/ignore-reports.ts";

/** Finds out before the first run, not after it, that its report has no place. */
export async function makeFolder(
  path: string,
  option = "--reports",
  expected = "an existing or new folder, or --no-report",
): Promise<void> {
  try {
    await mkdir(path, { recursive: true });
    await access(path, constants.W_OK);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const message = `Reports cannot be written to this folder (${code ?? "?"}).`;
    const problem = { code: "REPORTS", file: option, message, expected, got: JSON.stringify(path) };
    throw new ScenarioError(problem, { cause: error });
  }
}

/** Makes the folder of the reports, which git ignores from the first run on. */
export async function makeReportsFolder(path: string): Promise<void> {
  await makeFolder(path);
  await writing(path, () => ignoreReports(path));
}

/** A report that has a place and still cannot be written: the disk is full, the folder went away. Exit 70. */
export class ReportsError extends Error {
  override name = "ReportsError";
  readonly code = "REPORTS_WRITE";
  constructor(path: string, cause: NodeJS.ErrnoException) {
    super(`REPORTS_WRITE: ${path} cannot be written (${cause.code ?? "?"}). No file is incomplete.`, { cause });
  }
}

/**
 * Does work that writes reports.
 *
 * @throws {ReportsError} when the system says that it cannot be done; whatever else the work throws.
 */
export async function writing<T>(path: string, work: () => T | Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (code !== undefined && syscall !== undefined) throw new ReportsError(path, error as NodeJS.ErrnoException);
    throw error;
  }
}

/**
 * Names for what is written of scenarios, one each: the scenario's own name. Of several with one name the later ones add their file's, their
 * folder's or a number: `split`, `split~again`.
 */
export function folderNames(scenarios: readonly LoadedScenario[]): readonly string[] {
  const taken = new Set<string>();
  return scenarios.map(({ scenario: { name }, source }) => {
    const path = source?.path ?? "";
    const ends = [basename(path, extname(path)), basename(dirname(path)), ...scenarios.map((_, i) => String(i + 2))];
    const free = [name, ...ends.filter((end) => end !== name && /^[\w-]/.test(end)).map((end) => `${name}~${end}`)];
    const own = free.find((one) => !taken.has(one)) ?? name;
    taken.add(own);
    return own;
  });
}
