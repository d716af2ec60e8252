import { readdirSync, readFileSync } from "node:fs";
import ts from "typescript";
import { describe, expect, it } from "vitest";
import { offencesInMessage } from "../../scripts/plain-english.mjs";

/** Folders whose texts address a user. Findings and stories of a run have their own style. */
const FOLDERS = [
  "src/adopt",
  "src/cli",
  "src/integrations",
  "src/runner",
  "src/search",
  "src/lab/catalog",
  "src/lab/pack",
  "src/lab/scenario",
  "src/packs/components/ha/programs",
  "src/packs/components/ha/workloads",
  "src/packs/http",
  "src/packs/components/receipts/faults",
  "src/packs/components/receipts/programs",
  "src/packs/stores/redis",
  "src/sim",
  "src/system/live",
  "src/system/database-node",
];

/** Properties and variables that hold such texts. */
const NAMES = /^(?:message|expected|describe|next|advice)$/;
/** Functions and classes that take them. */
const TAKERS = /(?:Error|refusal|problem|stderr\.write|\.say)$/;

/** Texts of a file that address a user, with `x` in the place of each value. */
function textsIn(path: string, code: string): { readonly place: string; readonly text: string }[] {
  const file = ts.createSourceFile(path, code, ts.ScriptTarget.Latest);
  const found: { place: string; text: string }[] = [];
  const visit = (node: ts.Node, isText: boolean): void => {
    if (isText && (ts.isStringLiteralLike(node) || ts.isTemplateExpression(node))) {
      const line = file.getLineAndCharacterOfPosition(node.getStart(file)).line + 1;
      found.push({ place: `${path}:${String(line)}`, text: textOf(node) });
    }
    const isNamed =
      (ts.isPropertyAssignment(node) || ts.isVariableDeclaration(node)) && NAMES.test(node.name.getText(file));
    const isTaken =
      (ts.isNewExpression(node) || ts.isCallExpression(node)) && TAKERS.test(node.expression.getText(file));
    ts.forEachChild(node, (child) => {
      visit(child, isNamed || isTaken || (isText && !ts.isFunctionLike(node)));
    });
  };
  visit(file, false);
  return found;
}

function textOf(node: ts.StringLiteralLike | ts.TemplateExpression): string {
  if (!ts.isTemplateExpression(node)) return node.text;
  return [node.head.text, ...node.templateSpans.map(({ literal }) => literal.text)].join("x");
}

function filesIn(folder: string): string[] {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return names.filter((name) => name.endsWith(".ts")).map((name) => `${folder}/${name}`);
}

describe("messages and help", () => {
  it("are in plain English", () => {
    const texts = FOLDERS.flatMap(filesIn).flatMap((path) => textsIn(path, readFileSync(path, "utf8")));
    expect(texts.length).toBeGreaterThan(500);
    const offences = texts.flatMap(({ place, text }) =>
      offencesInMessage(text).map(({ sentence, advice }) => `${place} ${advice} In: "${sentence}"`),
    );
    expect(offences).toEqual([]);
  });

  it.each([
    ["This is no shard.", 1],
    ['There is no option "x" here.', 1],
    ["Nobody works on this sweep.", 1],
    ["Whoever took the lock has it.", 1],
    ['Invalid --shard "x"; expected INDEX/COUNT, such as 2/4.', 0],
    ["File not found.", 0],
  ])("are judged by their words: %s", (text, offences) => {
    expect(offencesInMessage(text).length > 0 ? 1 : 0).toBe(offences);
  });
});
