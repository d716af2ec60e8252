import * as fc from "fast-check";
import { expect, it } from "vitest";
import { decodeBase85, encodeBase85 } from "../../src/report/packed/base85.ts";
import { pageScript } from "../../src/report/page/html-page.ts";

it("takes little of a page", () => {
  const { html, sources } = pageScript();
  expect(html.length).toBeLessThan(94_600);
  expect(sources.match(/'sha256-[\w+/=]{44}'/g)).toHaveLength(2);
});

it("packs any bytes into a text that cannot end its element", async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), (bytes) => {
      const text = encodeBase85(bytes);
      expect(text).not.toMatch(/[<\s]/);
      expect([...decodeBase85(text)]).toEqual([...bytes]);
    }),
    { examples: [1, 2, 3, 4].map((length): [Uint8Array<ArrayBuffer>] => [new Uint8Array(length).fill(255)]) },
  );
});
