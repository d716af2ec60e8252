import { describe, expect, it, onTestFinished, vi } from "vitest";
import { openingOf, openPage, pageToOpen, withOpening } from "../../src/cli/open-page.ts";
import { reportLink } from "../../src/output/console/failure-block.ts";
import { parseLink } from "../../src/report/viewer/link.ts";

describe("--open", () => {
  it("stands alone before a path, which is not its value", () => {
    expect(withOpening(["run", "--open", "a.yaml", "--open=on-failure", "--no-open"])).toEqual([
      "run",
      "--open=always",
      "a.yaml",
      "--open=on-failure",
      "--open=never",
    ]);
    expect([openingOf("always"), openingOf("on-failure"), openingOf("never"), openingOf(undefined)]).toEqual([
      true,
      "on-failure",
      false,
      undefined,
    ]);
  });

  it("opens one page: the first, or the first of a run that did not pass", () => {
    const pages = [
      { html: "held.html", exitCode: 0 },
      { html: undefined, exitCode: 1 },
      { html: "broken.html", exitCode: 1 },
      { html: "later.html", exitCode: 3 },
    ];
    expect(pageToOpen(true, pages)).toBe("held.html");
    expect(pageToOpen("on-failure", pages)).toBe("broken.html");
    expect(pageToOpen("on-failure", pages.slice(0, 2))).toBeUndefined();
    expect(pageToOpen(false, pages)).toBeUndefined();
  });

  it("says in words that nothing opened the page", async () => {
    const node = process.execPath;
    const ends = (code: number): Promise<string | undefined> =>
      openPage("a.html", { command: node, args: ["-e", `process.exit(${String(code)})`] });
    expect(await ends(0)).toBeUndefined();
    expect(await ends(3)).toBe(`Cannot open a.html: ${node} exited with code 3. Open the file in a browser.`);
    // A folder on the PATH that this user may not read would give another error.
    vi.stubEnv("PATH", import.meta.dirname);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await openPage("a.html", { command: "no-such-opener", args: [] })).toBe(
      "Cannot open a.html: no-such-opener is not installed. Open the file in a browser.",
    );
  });
});

describe("a link into a report", () => {
  it("is read by the page as the moment and the record it was made of", () => {
    const link = reportLink("reports/s-1/timeline.html", { time: 10_642_113, record: 812 });
    expect(link).toBe("reports/s-1/timeline.html#t=10642113&sel=e812");
    expect(parseLink(link.slice(link.indexOf("#")))).toMatchObject({
      page: "timeline",
      cursor: 10_642_113,
      selection: { by: "record", index: 812 },
    });
  });

  it("names no record where there is none", () => {
    expect(reportLink("timeline.html", { time: 5, record: -1 })).toBe("timeline.html#t=5");
  });
});
