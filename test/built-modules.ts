import { existsSync, readdirSync, statSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import type { TestProjectInlineConfiguration } from "vitest/config";

type Plugins = NonNullable<TestProjectInlineConfiguration["plugins"]>;

/** True if no source and no setting of the compiler changed after the last build. */
export function isBuildCurrent(root: string): boolean {
  // Every build writes this file last.
  const built = statSync(join(root, "dist/report/viewer/start.js"), { throwIfNoEntry: false });
  if (built === undefined) return false;
  const sources = readdirSync(join(root, "src"), { recursive: true, encoding: "utf8" })
    .filter((path) => /\.tsx?$/.test(path))
    .map((path) => join("src", path));
  return [...sources, "tsconfig.json", "tsconfig.build.json"].every(
    (path) => statSync(join(root, path)).mtimeMs < built.mtimeMs,
  );
}

/** The built module for a source; `undefined` for any other file, and for a source that is only bundled. */
export function builtOf(root: string, file: string): string | undefined {
  const inside = relative(join(root, "src"), file);
  if (inside.startsWith("..") || !existsSync(file)) return undefined;
  const built = join(root, "dist", inside.replace(/\.ts$/, ".js"));
  return existsSync(built) ? built : undefined;
}

/**
 * Gives tests the built modules in place of the sources that they import. Vitest needs about 8 s in each process to
 * load the sources. It still does so after an edit without a build, and while it watches.
 */
export function builtModules(root: string): Plugins {
  let isUsed = false;
  return [
    {
      name: "built-modules",
      enforce: "pre",
      config: () => ({ test: { server: { deps: { external: [below(join(root, "dist"))] } } } }),
      configureVitest({ vitest }) {
        isUsed = !vitest.config.watch && isBuildCurrent(root);
      },
      resolveId: (name, importer) =>
        isUsed && importer !== undefined && name.startsWith(".")
          ? builtOf(root, resolve(dirname(importer), name))
          : undefined,
      // The catalog would `require` the packs, which works only for built modules.
      transform: (code, id) =>
        id.endsWith("/src/catalog/catalog.ts") ? `${code}\nimport "./all-packs.ts";\n` : undefined,
    },
  ];
}

/** Matches the paths in a folder, which Vite writes with slashes on every system. */
function below(folder: string): RegExp {
  return new RegExp(`^${folder.replaceAll("\\", "/").replace(/[^\w/]/g, "\\$&")}/`);
}
