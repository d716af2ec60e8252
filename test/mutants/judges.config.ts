// Vitest for judges.mjs: tests receive the modules of the package in which the mutants were built.
import { dirname, join, relative, resolve } from "node:path";
import { defineConfig } from "vitest/config";

const root = resolve(import.meta.dirname, "../..");
const mutated = process.env["MUTATED_PACKAGE"] ?? root;

function findBuilt(file: string): string | undefined {
  const inside = relative(join(root, "src"), file);
  return inside.startsWith("..") ? undefined : join(mutated, "dist", inside.replace(/\.ts$/, ".js"));
}

export default defineConfig({
  root,
  plugins: [
    {
      name: "mutated-modules",
      enforce: "pre",
      resolveId: (name, importer) =>
        importer !== undefined && name.startsWith(".") ? findBuilt(resolve(dirname(importer), name)) : undefined,
    },
  ],
  test: {
    dir: join(mutated, "judges"),
    setupFiles: ["test/setup.ts"],
    pool: "forks",
    testTimeout: 180_000,
    server: { deps: { external: [/faultline-mutant-judges-\w+\/dist\//] } },
  },
});
