import { visibleText } from "../text/visible-text.ts";
import { didFail, type Case, type TestResult } from "./results/test-result.ts";

/** JUnit XML with one `testsuite` for each test. The document follows the strictest of the known schemas. */
export function formatJunit(tests: readonly TestResult[]): string {
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites>\n${tests.map(formatTest).join("")}</testsuites>\n`;
}

function formatTest(test: TestResult, id: number): string {
  const { cases, run, shard } = test;
  const count = (state: Case["state"]): string => String(cases.filter((one) => one.state === state).length);
  const time = (test.wallMs / 1_000).toFixed(3);
  const head = attributes({
    id: String(id),
    package: "faultline",
    name: `${test.scenario} ${test.seeds}${shard === undefined ? "" : ` shard ${shard}`}`,
    timestamp: test.startedAt.slice(0, 19),
    // The schema wants one; which machine it was changes nothing of a run.
    hostname: "localhost",
    tests: String(cases.length),
    failures: count("failed"),
    errors: count("error"),
    skipped: count("skipped"),
    time,
  });
  const properties = Object.entries(test.properties).map(
    ([name, value]) => `      <property${attributes({ name, value })}/>\n`,
  );
  const facts = run === undefined ? [] : [`seed ${run.seed}`, ...run.identity];
  const elements = cases.map((one, i) =>
    formatCase({ ...one, details: [...one.details, ...facts] }, test.scenario, i === 0 ? time : "0.000"),
  );
  const output = run !== undefined && cases.some(didFail) ? [...run.story, run.identity[1]].join("\n") : "";
  // The schema has no place for the warnings of a single case.
  const warnings = cases.flatMap(({ name, warnings = [] }) => warnings.map((text) => `warning ${name}: ${text}`));
  return `  <testsuite${head}>\n    <properties>\n${properties.join("")}    </properties>\n${elements.join("")}    <system-out>${escapeXml(output)}</system-out>\n    <system-err>${escapeXml(warnings.join("\n"))}</system-err>\n  </testsuite>\n`;
}

function formatCase({ name, state, kind, message, details }: Case, classname: string, time: string): string {
  const head = `    <testcase${attributes({ classname: `faultline.${classname}`, name, time })}`;
  switch (state) {
    case "passed":
      return `${head}/>\n`;
    case "skipped":
      return `${head}>\n      <skipped${attributes({ message })}/>\n    </testcase>\n`;
    case "failed":
    case "error": {
      const element = state === "failed" ? "failure" : "error";
      const text = escapeXml([message, ...details].join("\n"));
      return `${head}>\n      <${element}${attributes({ type: kind, message })}>${text}</${element}>\n    </testcase>\n`;
    }
  }
}

function attributes(values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => ` ${name}="${escapeXml(value)}"`)
    .join("");
}

const ENTITIES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "\r": "&#13;",
};

/** Makes any text safe in XML content and in attributes in double quotes; what no document may hold is written as `\u001b`. */
export function escapeXml(text: string): string {
  return visibleText(text).replace(/[&<>"\r]/g, (character) => ENTITIES[character] as string);
}
