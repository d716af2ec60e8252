import { describe, expect, it } from "vitest";
import { output } from "./hosted-world.ts";
import { MODULE_CASES } from "./module-cases.ts";

describe("modules of a hosted program", () => {
  it.each(MODULE_CASES)("$name", async ({ files, prints }) => {
    expect(await output(files)).toEqual(prints);
  });
});
