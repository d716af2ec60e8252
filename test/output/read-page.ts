import { all, parse } from "../report/dom.ts";

export interface Figure {
  readonly title: string;
  readonly column: string;
  readonly text: string;
  /** True if it is from another timing than its row's. */
  readonly isBorrowed: boolean;
  /** The label of its timing's chart. */
  readonly chart: string;
  readonly command: string | undefined;
  readonly href: string | undefined;
}

/** A page as a reader without its script sees it. */
export function readPage(html: string) {
  const root = parse(html.replace(/<(script|style)[^>]*>.*?<\/\1>/gs, ""), "text/html");
  const texts = (selector: string) =>
    all(root, selector).map(({ textContent }) => textContent.replaceAll("\u00a0", " ").trim());
  const values = (name: string) => all(root, `[${name}]`).map((element) => element.getAttribute(name)!);
  return {
    texts,
    /** The costs of an incident, by their columns. */
    readRow(title: string): Record<string, string> {
      const row = all(root, ".incidents tr").find(
        (own) => own.querySelector("td .row > span")?.textContent.replace(/ expensive$/, "") === title,
      );
      return Object.fromEntries(
        all(row!, ".cost").map((cell) => [cell.getAttribute("data-label")!, cell.textContent] as const),
      );
    },
    /** Each figure above 0 in the rows of incidents, with the command or the link of its run. */
    listFigures(): Figure[] {
      return all(root, ".incidents .figure").map((figure) => {
        const row = figure.closest("tr")!;
        const [detail, command] = (figure.getAttribute("aria-controls") ?? "")
          .split(" ")
          .map((id) => (id === "" ? undefined : root.querySelector(`#${id}`)));
        return {
          title: row.querySelector("td .row > span")!.textContent.replace(/ expensive$/, ""),
          column: figure.closest(".cost")!.getAttribute("data-label")!,
          text: figure.textContent,
          isBorrowed: Boolean(detail),
          chart: (detail ?? row).querySelector(".outage title")?.textContent ?? "",
          command: command?.querySelector("code")?.textContent ?? figure.getAttribute("data-command") ?? undefined,
          href: figure.getAttribute("href") ?? undefined,
        };
      });
    },
    /** Each figure in the metrics of a sweep. */
    listSweptFigures: () =>
      all(root, ".figures button").map((figure) => ({
        metric: figure.closest("tr")!.querySelector("td")!.textContent,
        text: figure.textContent.replace(/, seed .*/, ""),
        command: figure.getAttribute("data-run")!,
      })),
    /** Those to other files. */
    links: values("href")
      .filter((href) => !href.startsWith("#"))
      .map(decodeURIComponent),
    commands: [...texts(".cmd code, #replay"), ...values("data-command"), ...values("data-run")].filter((text) =>
      /^(npx )?faultline /.test(text),
    ),
  };
}
