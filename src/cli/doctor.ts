import "../catalog/all-packs.ts";
import { adviceFor } from "../runner/doctor-advice.ts";
import { diagnose } from "../runner/doctor.ts";
import { isClean, type Examination } from "../runner/doctor.ts";
import { ownDrain, installSandbox } from "../runner/checkup.ts";
import { toolVersion } from "../lab/run/tool-version.ts";
import {
  checkLine,
  environmentLines,
  examinationHead,
  findingLines,
  totalLine,
  type Environment,
} from "./doctor-report.ts";
import { findRuntimes, type Runtimes } from "./node-runtimes.ts";
import type { FlagsOf, DOCTOR } from "./flags.ts";
import { forPeople, stdout } from "../output/console/output.ts";
import { TASK_PROCESS } from "../runner/package-files.ts";
import { loadScenarios } from "./scenario-files.ts";
import { probeLiveSupport } from "../hosts/live/probe.ts";

/** Describes this machine, and looks for what makes runs of scenarios depend on more than their seed. Exits with 0, or 4 when it found something. */
export async function run(flags: FlagsOf<typeof DOCTOR>): Promise<number> {
  const runtimes = findRuntimes({ named: flags.node.map(String), environment: process.env });
  const environment = await environmentHere();
  // Installed before the files load, so that globals which they capture are patched, too.
  const release = installSandbox();
  const examinations: Examination[] = [];
  const people = forPeople(flags.json);
  try {
    const scenarios = flags.paths.length === 0 ? [] : await loadScenarios(flags.paths);
    people.write(environmentLines(environment, runtimes));
    for (const loaded of scenarios) {
      people.write(examinationHead(loaded, flags.seed));
      const examination = await diagnose(loaded, {
        seed: flags.seed,
        script: TASK_PROCESS,
        runtimes: runtimes.found,
        onCheck: (check) => people.write(checkLine(check)),
      });
      examinations.push(examination);
      people.write(findingLines(examination));
    }
  } finally {
    release();
  }
  const exitCode = examinations.every(isClean) ? 0 : 4;
  people.write(totalLine(examinations, exitCode));
  if (flags.json) stdout.write(`${JSON.stringify(asJson(environment, runtimes, examinations, exitCode))}\n`);
  return exitCode;
}

async function environmentHere(): Promise<Environment> {
  const { locale, timeZone } = new Intl.DateTimeFormat().resolvedOptions();
  return {
    node: process.version,
    platform: `${process.platform} ${process.arch}`,
    timeZone,
    locale,
    drain: await ownDrain(),
    live: await probeLiveSupport(),
  };
}

function asJson(
  environment: Environment,
  runtimes: Runtimes,
  examinations: readonly Examination[],
  exitCode: number,
): object {
  return {
    tool: { name: "faultline", version: toolVersion() },
    environment,
    nodes: runtimes,
    examinations: examinations.map(({ leaks, ...rest }) => ({
      ...rest,
      leaks: leaks.map((leak) => ({ ...leak, next: adviceFor(leak) })),
    })),
    exitCode,
  };
}
