// `sim.waitForNormal`: waits until the regular work of the services is back, by the definition and in the words of the rules.
import { describeDoubling } from "../../service/recovery/doubled-work.ts";
import { inquiryView } from "../../service/recovery/inquiry.ts";
import { describeSilence } from "../../service/recovery/probes.ts";
import { describeStall } from "../../service/recovery/stall-story.ts";
import { findGapMax, keepAwaited } from "../../service/recovery/control.ts";
import type { Suspicion } from "../../service/recovery/suspicion.ts";
import { listWorkers, Recovery, sumRates } from "../../service/regular/normal.ts";
import { ROUTINE, type RegularWork } from "../../service/regular/regular-work.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../text/units.ts";
import { sentence } from "../../text/words.ts";
import { requireOptions, toMicros } from "./arguments.ts";
import { ScriptError } from "./script-error.ts";
import type { Call, SimParts } from "./sim-parts.ts";
import type { UntilOptions } from "./sim.ts";
import { GAPS, TIMES } from "../../service/times.ts";

const POLL: Micros = 500_000;

export function waitForNormal(parts: SimParts, { name, findSite }: Call, options: UntilOptions): Promise<void> {
  requireOptions(name, options, ["within"]);
  const within = options.within === undefined ? TIMES.outage : toMicros(name, options.within);
  const site = findSite();
  parts.writer.addStep({ text: "The script waits until the work is back to normal." });
  return findProblem(parts, within).then((problem) => {
    if (problem !== undefined) throw site.blame(new ScriptError("SCRIPT_UNTIL", sentence(`${name} ${problem}`)));
  });
}

/** @returns `undefined` once all is back to normal. */
async function findProblem(parts: SimParts, within: Micros): Promise<string | undefined> {
  const { world, turns, writer, readView } = parts;
  await turns.waitUntil(Math.max(writer.actedAt, world.kernel.now));
  const runs = parts.createOtherRuns();
  const { value: routine, problem = "no call or message of a Node.js file recurs without the faults" } =
    await turns.holdTime(() => runs.readBaseline(ROUTINE));
  const { meter, log } = readView(inquiryView);
  if (routine === undefined || (routine.work.length === 0 && log.run.stack?.resumable?.[0] === undefined))
    return `has nothing to wait for, because ${problem}. Let the service run for longer first, or use sim.until()`;
  while (!parts.faults.areOver()) await turns.waitUntil(world.kernel.now + POLL);

  await turns.holdTime(() => meter.consult(runs));
  const from = world.kernel.now;
  const suspicion = readView(inquiryView).createSuspicion(runs, routine.work, from);
  const recovery = new Recovery(suspicion.all);
  // A fault that the script has left open may not have met any call yet.
  recovery.after = from;
  const waitFor = async (time: Micros): Promise<boolean> => {
    while (!update(recovery, parts)) {
      if (world.kernel.now >= from + time) return false;
      await turns.waitUntil(Math.min(from + time, world.kernel.now + POLL));
    }
    return true;
  };
  if (await waitFor(Math.min(within, TIMES.patience + GAPS * findGapMax(routine.work)))) return undefined;
  const { value: control = suspicion.all } = await turns.holdTime(() => suspicion.probeSharedControl());
  recovery.open = keepAwaited(recovery.open, control);
  if (await waitFor(within)) return undefined;
  const [failing] = recovery.open.length === 0 ? meter.listFailing() : [];
  const finding =
    failing === undefined
      ? describeOpen(recovery, { log, endTime: world.kernel.now }, from)
      : `${failing.id} in ${failing.failed} of ${failing.of} requests since the faults, last at ${formatSeconds(failing.lastAt)}`;
  return `timed out after ${formatDuration(within)} of simulated time: ${finding}`;
}

/** Work that clients ask for cannot come back after they have ended. The rules judge it in a longer run. */
function update(recovery: Recovery, { world, readView }: SimParts): boolean {
  const { log, meter } = readView(inquiryView);
  const { resumable = [], scripts = [] } = log.run.stack ?? {};
  const isLoading = (id: string): boolean =>
    resumable.includes(id) && world.board.get(id, "workload")?.value !== "done";
  const hasLoad = resumable.some(isLoading) || scripts.some((id) => !log.down.has(id));
  recovery.open = recovery.open.filter(({ needsLoad }) => hasLoad || !needsLoad);
  return recovery.update(log, world.kernel.now) && !meter.listFailing().some(({ last }) => isLoading(last.client));
}

function describeOpen({ open, states }: Recovery, run: Pick<Suspicion, "log" | "endTime">, from: Micros): string {
  const { log, endTime: until } = run;
  const work = open[0] as RegularWork;
  if (states[work.id]?.type === "multiplied") {
    const workers = listWorkers(work, log, until);
    const doubling = { id: work.id, nodes: [...workers.keys()].sort(), rate: sumRates(workers, work), until };
    return describeDoubling(run, work, doubling).message;
  }
  const silence = describeSilence(work, log, { from, to: until });
  if (work.ids === undefined && listWorkers(work, log, until).size > 0)
    return `${work.label} has succeeded lately, but not yet for long enough to count as back. Raise within`;
  return describeStall(run, { stall: { work, usual: work, silence }, others: [], end: { type: "provisional" }, until })
    .message;
}
