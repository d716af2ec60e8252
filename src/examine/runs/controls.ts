// Makes the control runs of a cluster, and learns from their audits which read shows which write.
import type { Audit } from "../../history/promises/audit.ts";
import { listBrokenPromises } from "../../history/promises/breaches.ts";
import { learn, type ControlName, type Controls, type Lesson } from "../../history/promises/learn.ts";
import { AUDIT_END_POINT, auditLog, type AuditLog } from "../../lab/checkers/history/audit-log.ts";
import type { ProbeResult } from "../../lab/checkers/other-runs.ts";
import type { RunHooks, Steering } from "../../lab/run/extension.ts";
import type { Purpose } from "../../lab/run/simulations.ts";
import type { ScenarioInput, Scenario } from "../../lab/scenario/model.ts";
import { nameControlSeed } from "../../history/promises/control-seeds.ts";
import { placeData } from "../../model/storage.ts";
import type { SimWorld } from "../../sim/world.ts";
import type { Micros } from "../../trace/record.ts";

/** Makes one run without rules. */
export type RunControl = (
  input: ScenarioInput,
  options: { seed: string; hooks: RunHooks; purpose?: Purpose },
) => Promise<void>;

/** A file of a server that is larger is no store of a program under test. */
const FILE_BYTES_MAX = 4_000_000;

export async function learnFromControls(
  inputs: Readonly<Record<ControlName, ScenarioInput>>,
  { scenario, runControl }: { readonly scenario: Scenario; readonly runControl: RunControl },
): Promise<ProbeResult<Lesson>> {
  const controls = new Map<ControlName, Audit>();
  const writing = new Set<string>();
  let usesFiles = false;
  for (const [name, input] of Object.entries(inputs) as [ControlName, ScenarioInput][]) {
    const seed = nameControlSeed(name);
    const watch = new ControlWatch();
    await runControl(input, { seed, hooks: { views: [auditLog], connect: watch.connect } });
    const audit = watch.readAudit();
    if (audit === undefined || audit.isCutShort === true)
      return { problem: `a control run did not get to the end of its final reads. To see it, use --seed ${seed}` };
    controls.set(name, audit);
    for (const node of watch.writing) writing.add(node);
    usesFiles ||= watch.usesFiles(audit);
  }
  const lesson = learn(Object.fromEntries(controls) as unknown as Controls, {
    usesFiles,
    ...placeData(scenario, writing),
  });
  const broken = [...controls].map(([name, audit]) => [name, listBrokenPromises(audit, lesson)] as const);
  return { value: { ...lesson, broken: Object.fromEntries(broken) } };
}

/**
 * Takes the audit of a control, and sees whether the programs write their data to files: a file has a written value, or
 * files are synced as often as writes come, in any encoding. A log of requests has only their keys, and a term is synced only rarely.
 */
class ControlWatch {
  /** The nodes that have changed any file. */
  readonly writing = new Set<string>();
  readonly #syncs: Micros[] = [];
  #log: AuditLog | undefined;
  #files: Buffer[] = [];

  readonly connect = ({ cluster, faults, readView }: Steering): void => {
    faults.observe(({ type, from }) => {
      if (type === "disk") this.writing.add(from);
    });
    this.#log = readView(auditLog);
    cluster.trace.listen({ triggers: ["point:disk.sync"], on: ({ time }) => void this.#syncs.push(time) });
    cluster.trace.listen({ triggers: [`point:${AUDIT_END_POINT}`], on: () => void (this.#files = readFiles(cluster)) });
  };

  readAudit(): Audit | undefined {
    return this.#log?.read();
  }

  usesFiles({ steps, exchanges }: Audit): boolean {
    const writes = exchanges.filter(({ step, round, phase }) => steps[step]?.isWrite && round > 0 && phase === "load");
    const values = writes.flatMap(({ marks, key }) => marks.filter((mark) => mark !== key));
    const synced = writes.filter(({ begunAt, time }) => this.#syncs.some((sync) => begunAt <= sync && sync <= time));
    return (
      2 * synced.length > writes.length || this.#files.some((file) => values.some((value) => file.includes(value)))
    );
  }
}

function readFiles({ nodes }: SimWorld): Buffer[] {
  return nodes.flatMap(({ disk: { files } }) =>
    files.list().flatMap(({ path, size }) => (size > FILE_BYTES_MAX ? [] : [Buffer.from(files.read(path))])),
  );
}
