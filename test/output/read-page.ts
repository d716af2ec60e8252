import { all, parse } from "../report/dom.ts";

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
    commands: [...texts(".cmd code, #replay"), ...values("data-command"), ...values("data-run")].filter((text) =>
      /^(npx )?faultline /.test(text),
    ),
  };
}
