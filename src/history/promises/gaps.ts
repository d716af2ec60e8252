// The evidence that an audit lacks. A run with a gap cannot pass, since the damage may lie just there.
import { isAnswered, isSuccess, listLastReads, type Audit, type AuditedStep, type Exchange } from "./audit.ts";
import type { PromiseName } from "./names.ts";
import type { Meanings } from "./agreement.ts";
import type { Reading } from "./learn.ts";

export type Gap =
  /** The steps write and read the same thing, but no read shows a write. */
  | { readonly type: "unmatched"; readonly write: number; readonly read: number }
  /** The last read of a member got no usable answer. `earlier` is its latest one that did. */
  | { readonly type: "unanswered"; readonly read: Exchange; readonly earlier: Exchange | undefined }
  /** Only a page of a list could have shown some writes. */
  | { readonly type: "page"; readonly read: Exchange };

export function listGaps(audit: Audit, reading: Reading, promises: readonly PromiseName[]): Gap[] {
  const ofWrites = promises.includes("kept")
    ? [...listUnmatched(audit.steps, reading), ...listPages(audit, reading)]
    : [];
  return [...listUnanswered(audit, reading, promises), ...ofWrites];
}

/** The steps that write data which no read shows. */
export function listUnreadSteps(steps: readonly AuditedStep[], { registers, counters }: Meanings): number[] {
  const isRead = (index: number): boolean =>
    registers.some(({ effects }) => effects[index] !== "none") ||
    counters.some(({ addends }) => addends.some(({ step }) => step === index));
  return [...steps.entries()].flatMap(([index, { isWrite, isLogin }]) =>
    isWrite && isLogin !== true && !isRead(index) ? index : [],
  );
}

/** False for a read such as `GET /health`, which is not meant to show that write. */
export function mayShow(read: AuditedStep, write: AuditedStep): boolean {
  const findRoute = ({ name }: AuditedStep): string | undefined =>
    URL.parse(name.slice(name.indexOf(" ") + 1), "http://target")?.pathname.split("/")[1];
  return !read.isWrite && (read.scope !== "all" || findRoute(read) === findRoute(write));
}

function listUnmatched(steps: readonly AuditedStep[], meanings: Meanings): Gap[] {
  const matched = [...meanings.registers, ...meanings.counters].map(({ step }) => step);
  return listUnreadSteps(steps, meanings).flatMap((write): Gap[] => {
    const read = steps.findIndex((step, i) => !matched.includes(i) && mayShow(step, steps[write] as AuditedStep));
    return read < 0 ? [] : [{ type: "unmatched", write, read }];
  });
}

function listPages(audit: Audit, { registers }: Meanings): Gap[] {
  const pages = listLastReads(audit).flatMap((reads) => reads.find(({ isPage }) => isPage) ?? []);
  const whole = registers.filter(({ step }) => pages.every((page) => page.step !== step));
  const isOnlyWitness = ({ step }: Exchange): boolean =>
    registers.some(
      (model) =>
        model.step === step &&
        model.effects.some((effect, i) => effect === "sets" && whole.every(({ effects }) => effects[i] !== "sets")),
    );
  return pages.filter(isOnlyWitness).map((read) => ({ type: "page", read }));
}

/** In a cluster with a leader, or where members may differ, one answer is enough. */
function listUnanswered(audit: Audit, { served, servedByAll }: Reading, promises: readonly PromiseName[]): Gap[] {
  return listLastReads(audit).flatMap((attempts): Gap[] => {
    const read = attempts.find((attempt) => !isAnswered(attempt));
    if (read === undefined || !served.includes(read.step)) return [];
    const needsAll = promises.includes("agree") && servedByAll.includes(read.step);
    if (!needsAll && attempts.some(isAnswered)) return [];
    const earlier = audit.exchanges.findLast(
      (own) => own.phase === "final" && own.node === read.node && own.request === read.request && isSuccess(own),
    );
    return [{ type: "unanswered", read, earlier }];
  });
}
