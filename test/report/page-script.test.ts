import { expect, it } from "vitest";
import { pageScript } from "../../src/report/page/html-page.ts";

it("takes little of a page", () => {
  const { html, sources } = pageScript();
  expect(html.length).toBeLessThan(100_000);
  expect(sources.match(/'sha256-[\w+/=]{44}'/g)).toHaveLength(2);
});
