// The mutants. Each replaces text in sources, so production code carries no switches.
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { ownBugs } from "../verdicts/metamorphic/bugs.mjs";
import { pairs } from "../verdicts/metamorphic/pairs.mjs";
import { probed } from "./promises/list.mjs";
import { readText } from "../read-text.mjs";

export const root = fileURLToPath(new URL("../../", import.meta.url));

export const catalogue = JSON.parse(readText(new URL("catalogue.json", import.meta.url)));

/** Id of the one build that has the bugs of all promises, behind switches. */
export const PROBED = "probed";

/** Id of a build like that, with the bugs of the pairs in test/verdicts/metamorphic. */
export const PAIRED = "paired";

function listPairedBugs() {
  return [...new Set(pairs.flatMap(({ bug }) => bug ?? []))].map((id) => {
    const change = ownBugs[id] ?? probed.find((one) => one.id === id)?.change;
    if (change === undefined) throw new Error(`A pair has the unknown bug "${id}".`);
    return { id, change };
  });
}

/** @returns {Map<string, string>} The sources of one of these two builds, by absolute path. */
export function probeSources(build = PROBED) {
  const bugs = build === PAIRED ? listPairedBugs() : probed;
  const changes = bugs.map(({ id, change: [file, find, replace] }) => ({
    file,
    find,
    replace: replace.replaceAll("bug(", `probe("${id}", `),
  }));
  const header = `import { probe } from "${new URL("promises/switches.mjs", import.meta.url).href}";\n`;
  return new Map([...mutateSources({ id: build, changes })].map(([path, source]) => [path, header + source]));
}

/** @returns {Map<string, string>} The sources that a bug changes, by absolute path. */
export function mutateSources({ id, changes }) {
  const sources = new Map();
  for (const { file, find, replace } of changes) {
    const path = join(root, "src", file);
    const parts = (sources.get(path) ?? readText(path)).split(find);
    if (parts.length !== 2)
      throw new Error(
        `${id}: the text to replace stands ${parts.length - 1} times in src/${file}; it must stand once:\n${find}`,
      );
    sources.set(path, parts.join(replace));
  }
  return sources;
}
