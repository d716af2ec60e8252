// Builds the JavaScript of dist: the package's modules, and the scripts of the report's page. bundle/types.mjs adds the types.
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { bundleViewer } from "./build-viewer.mjs";
import { bundlePackage } from "./bundle/bundle.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));

/**
 * @param {string} dist  Output folder.
 * @param {Map<string, string>} [replaced]  Texts that replace source files, by absolute path.
 */
export async function build(dist, replaced) {
  // The viewer comes last: test/built-modules.ts takes the time of its last file as the time of the build.
  const files = new Map([...(await bundlePackage(root, replaced)), ...(await bundleViewer())]);
  for (const [name, text] of files) {
    mkdirSync(dirname(join(dist, name)), { recursive: true });
    writeFileSync(join(dist, name), text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
  }
  for (const entry of readdirSync(dist, { recursive: true })) {
    const name = entry.replaceAll("\\", "/");
    if (/\.(js|map)$/.test(name) && !files.has(name)) rmSync(join(dist, name));
  }
}

if (resolve(process.argv[1]) === fileURLToPath(import.meta.url)) await build(join(root, "dist"));
