// `run --coverage`: counts in this process and in its workers, and writes the result.
import { stderr } from "../output/console/output.ts";
import { makeFolder, writing } from "../output/reports-folder.ts";
import { writeWhole } from "../report/write-whole.ts";
import { startCounting, takeCoverage } from "../suite/coverage/count.ts";
import { COVERAGE_VARIABLE, CoverageSum } from "../suite/coverage/coverage.ts";
import { join } from "../text/paths.ts";

export async function openCoverage(): Promise<CoverageSum> {
  process.env[COVERAGE_VARIABLE] = "on";
  await startCounting();
  return new CoverageSum();
}

export async function writeCoverage(sum: CoverageSum, reports: string): Promise<void> {
  sum.add(await takeCoverage());
  const path = join(reports, "lcov.info");
  await makeFolder(reports);
  await writing(path, () => writeWhole(path, sum.formatLcov()));
  stderr.write(`${[...sum.describeHandlers(), `Wrote ${path}.`].join("\n")}\n`);
}
