// Reads and writes the accepted results of one scenario.
import { readFileSync } from "node:fs";
import { Document, isMap, isSeq, visit } from "yaml";
import type { z } from "zod";
import { decodeText } from "../lab/scenario/decode-text.ts";
import { explainIssues } from "../lab/scenario/explain.ts";
import { readYaml } from "../lab/scenario/load-yaml.ts";
import { ScenarioError, valueAt, type Problem } from "../lab/scenario/problems.ts";
import { commandLine } from "../results/replay-line.ts";
import { layOutVersion2, readVersion1, readVersion2, version1Schema, version2Schema } from "./accepted-layout.ts";
import type { Accepted } from "./suite.ts";

const VERSION = 2;
const HEADER =
  " Accepted results, written by faultline run --update. Commit this file.\n Each metric is [lowest, typical, highest] over the timings of its row. A cost that a row does not list is 0.";
const CONFLICT_MARKER = /^(?:<{7}|={7}|>{7})(?: |\r?$)/;

/** @returns `undefined` if there is no such file. @throws {ScenarioError} `ACCEPTED_FILE` for a damaged one. */
export function readAccepted(path: string | undefined): Accepted | undefined {
  if (path === undefined) return undefined;
  try {
    return parseAccepted(decodeText(readFileSync(path), path), path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return undefined;
    throw error instanceof ScenarioError
      ? error
      : refuse(path, { message: `The file cannot be read (${code ?? "?"}).` });
  }
}

export function parseAccepted(text: string, file: string): Accepted {
  const conflict = text.split("\n").findIndex((line) => CONFLICT_MARKER.test(line));
  if (conflict >= 0) {
    const message = `The accepted results have the markers of a merge conflict. Keep either side, and then run ${commandLine("run --update")}.`;
    throw new ScenarioError({
      code: "ACCEPTED_FILE",
      file,
      line: conflict + 1,
      col: 1,
      message,
      expected: "a merged file",
    });
  }
  const yaml = readYaml(text);
  if (yaml.problems[0] !== undefined) throw refuse(file, yaml.problems[0]);
  const version = valueAt(yaml.value, ["version"]);
  if (typeof version === "number" && version > VERSION) {
    const message = "A later release of Faultline wrote these accepted results. Upgrade Faultline.";
    const versions = { expected: `version ${VERSION}`, got: String(version) };
    throw new ScenarioError({
      code: "ACCEPTED_FILE",
      file,
      ...yaml.locate(["version"], "value"),
      message,
      ...versions,
    });
  }
  const check = <Schema extends z.ZodType>(schema: Schema): z.output<Schema> => {
    const parsed = schema.safeParse(yaml.value);
    if (parsed.success) return parsed.data;
    const [problem] = explainIssues(parsed.error.issues, { input: yaml.value, schema }) as [Problem];
    throw refuse(file, {
      ...problem,
      message: problem.message.replace(/the scenario/i, "the file"),
      ...yaml.locate(problem.path, "value"),
    });
  };
  return String(version) === "1" ? readVersion1(check(version1Schema)) : readVersion2(check(version2Schema));
}

function refuse(file: string, problem: Partial<Problem> & Pick<Problem, "message">): ScenarioError {
  const next = `Restore the file from git, or delete it and run ${commandLine("run --update")}.`;
  return new ScenarioError({
    ...problem,
    code: "ACCEPTED_FILE",
    file,
    message: `The accepted results are damaged: ${problem.message} ${next}`,
  });
}

/** Sorted, with an empty line between rows, so that branches which change different rows merge. */
export function formatAccepted(accepted: Accepted): string {
  const document = new Document(layOutVersion2(accepted), { aliasDuplicateObjects: false });
  visit(document, {
    Pair(_, { key, value }) {
      if (isSeq(value)) value.flow = !["fails", "unmeasured"].includes(String(key));
      else if (isMap(value) && ["nodes", "writers"].includes(String(key))) value.flow = true;
    },
  });
  const work = document.get("work");
  for (const { value } of isMap(work) ? work.items : []) if (isMap(value)) value.flow = true;
  document.commentBefore = HEADER;
  const [head = "", rows = ""] = document.toString({ lineWidth: 0, flowCollectionPadding: false }).split(/^(?=rows:)/m);
  return `${head}\n${rows.replace(/(?<!^rows:)\n(?= {2}[^\s:])/g, "\n\n")}`;
}
