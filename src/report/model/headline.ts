import { readAccount } from "../../results/account.ts";
import { hasJudged, describePass } from "../../results/findings.ts";
import type { RunResult } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";
import { formatCount, listWords, plural, sentence, shorten } from "../../text/words.ts";
import type { Headline, HeadlineFacts } from "../../lab/pack/page.ts";
import { findRunCatalog } from "../../catalog/catalog.ts";
import { formatWarning, isOnlyUnchecked, listWarnings } from "../../results/warnings.ts";
import { describeExcess } from "../../results/cost-words.ts";

/** The verdict in a few words, and why, in one or two sentences. */
export function createHeadline(
  result: RunResult,
  facts: HeadlineFacts,
): { readonly headline: string; readonly lede: string } {
  const own: Headline = findRunCatalog(result).packs.reduce(
    (all, { page }) => ({ ...all, ...page?.headline?.(result, facts) }),
    {},
  );
  switch (result.outcome) {
    case "holds": {
      if (result.row?.excess !== undefined)
        return {
          headline: "No rule failed, but this timing costs more than is accepted",
          lede: `From the accepted results of "${result.row.name}" to this run: ${result.row.excess.join("; ")}.`,
        };
      const [warning] = listWarnings(result);
      if (warning !== undefined && !isOnlyUnchecked(result))
        return { headline: describePass(result), lede: formatWarning(warning).replace(/\.?$/, ".") };
      return hasJudged(result)
        ? { headline: own.headline ?? describePass(result) + describeUnserved(result), lede: heldLede(result, own) }
        : {
            headline: "Nothing was checked",
            lede: "No rule had anything to check in this run. Add a workload, or a rule under checks or finally.",
          };
    }
    case "violated":
      return violatedHeadline(result, own);
    case "inconclusive": {
      const open = result.verdicts.filter((verdict) => verdict.verdict === "inconclusive");
      const [first] = open;
      const [unproven] = result.unproven ?? listWarnings(result).map(formatWarning);
      if (first === undefined && unproven !== undefined) return { headline: "Inconclusive", lede: unproven };
      const reason = first?.reason ?? "a rule could not be checked";
      return {
        headline: shorten(`Inconclusive: ${first?.checker ?? "the run"}`, 70),
        lede: sentence(
          open.length < 2 ? reason : `${plural(open.length, "rule")} were inconclusive. The first: ${reason}`,
        ),
      };
    }
    case "inert-fault": {
      const inert = result.faults.filter((fault) => fault.touched === 0 && !fault.optional).map((fault) => fault.id);
      return {
        headline: `Inconclusive: ${inert.length < 2 ? "a fault" : `${formatCount(inert.length)} faults`} had no effect`,
        lede: sentence(`${listWords(inert)} changed nothing, so this run does not show how the system copes with it`),
      };
    }
    case "non-deterministic":
      return {
        headline: "The same seed gave two different runs",
        lede: sentence(result.error?.message ?? "The second run's digest differs from the first"),
      };
    case "interrupted":
      return {
        headline: "The run was interrupted",
        lede: `This report shows the run up to ${formatSeconds(result.endTime)}. The result is inconclusive.`,
      };
    case "internal-error":
      return {
        headline: "The run stopped with an internal error",
        lede: sentence(
          result.error === undefined ? "Faultline itself failed" : `${result.error.code}: ${result.error.message}`,
        ),
      };
  }
}

/** No rule forbids failed requests during a fault, so a pass alone would hide them. */
function describeUnserved({ metrics }: RunResult): string {
  const count = Math.round(metrics?.["unserved"]?.value ?? 0);
  return count === 0 ? "" : `, but ${plural(count, "request")} failed`;
}

function violatedHeadline(result: RunResult, own: Headline): { readonly headline: string; readonly lede: string } {
  const account = readAccount(result);
  const unmet = result.expects.filter((expect) => !expect.held);
  if (account === undefined) {
    const expect = unmet[0];
    if (expect?.exceeded !== undefined) return { headline: describeExcess(expect.exceeded), lede: expect.reason ?? "" };
    const headline =
      unmet.length < 2
        ? "An expected step did not happen"
        : `${formatCount(unmet.length)} expected steps did not happen`;
    return { headline, lede: expect === undefined ? "" : sentence(expect.reason ?? expect.text) };
  }
  const { main, others, headline } = account;
  const count = others.length > 0 ? ` In total, ${plural(others.length + 1, "rule")} failed.` : "";
  const lede = own.lede ?? sentence(main.violation.message) + count;
  return { headline, lede: own.opening === undefined ? lede : `${own.opening} ${lede}` };
}

function heldLede({ verdicts }: RunResult, { opening, lede }: Headline): string {
  if (lede !== undefined) return opening === undefined ? lede : `${lede} ${opening}`;
  const held = verdicts.filter((verdict) => verdict.verdict === "holds");
  const judged = held.reduce((sum, verdict) => sum + verdict.judged, 0);
  const usual = `${plural(held.length, "rule")} made ${plural(judged, "check")} and found nothing wrong.`;
  return opening === undefined ? usual : `${opening} ${usual}`;
}
