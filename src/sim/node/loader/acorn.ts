// The parser of JavaScript. An expression of a scenario loads it on demand, so all its users share one file of CommonJS.
import { createRequire } from "node:module";

export const { getLineInfo, parse, Parser, tokenizer, tokTypes } = createRequire(import.meta.url)(
  "./acorn-library.cjs",
) as typeof import("acorn");
