import { transformSync } from "rolldown/utils";

/**
 * A TypeScript module as JavaScript, imports of `.ts` files rewritten. By the bundler's compiler: the language's own takes thirty
 * times as long.
 *
 * @param file  What to call it in errors.
 * @param options.sourcemap  Whether its source map is in it.
 * @throws {Error} with the first thing that does not parse.
 */
export function javascriptOf(file: string, text: string, options: { readonly sourcemap?: boolean } = {}): string {
  const { code, map, errors } = transformSync(file, text, {
    lang: "ts",
    target: "es2025",
    typescript: { rewriteImportExtensions: "rewrite" },
    ...options,
  });
  if (errors[0] !== undefined) throw new Error(`${file}: ${errors[0].message}`);
  if (!map) return code;
  const encoded = Buffer.from(JSON.stringify(map)).toString("base64");
  return `${code}\n//# sourceMappingURL=data:application/json;base64,${encoded}\n`;
}
