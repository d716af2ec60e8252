// The licences of the packages whose code is in the bundle.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** @param {Iterable<string>} ids  Paths of all bundled modules. */
export function formatLicences(ids) {
  const folders = new Set(
    [...ids].flatMap((id) => /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(id) ?? []),
  );
  const sections = new Set([...folders].map(formatLicence));
  return `The files of this folder include code of the following packages.\n\n${[...sections].sort().join("\n\n")}\n`;
}

function formatLicence(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const files = readdirSync(folder).toSorted();
  const read = (pattern) =>
    files.filter((file) => pattern.test(file)).map((file) => readFileSync(join(folder, file), "utf8"));
  // Some packages have their licence at the end of the README.
  const text = read(/^licen[cs]e/i)[0] ?? /^Copyright[^]*/m.exec(read(/^readme/i)[0] ?? "")?.[0];
  if (text === undefined) throw new Error(`${name} has no licence text in ${folder}, so it cannot be bundled.`);
  return `== ${name} ${version} (${license})\n\n${text.trim()}`;
}
