// Says which programs some entries need, by the names of their functions in install.sh.
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { matchTests } from "./entries.mjs";

/** A test needs a program if it mentions it, or a helper that it imports does. Too much only costs the time of an installation. */
const MENTIONS = {
  actionlint: /ACTIONLINT/,
  browsers: /chromium/i,
  compose: /DOCKER_COMPOSE/,
  languages: /env\["GO"\]/,
  mongodb: /mongo/i,
  mysql: /mysql/i,
};

/** It replays the saved findings of the systems in REPLAYED_SYSTEMS. */
const REAL_BUGS = "test/docs/real-bugs.real.test.ts";

function readWithHelpers(files) {
  const texts = [];
  const paths = new Set(files);
  for (const path of paths) {
    const text = readFileSync(path, "utf8");
    texts.push(text);
    for (const [, imported] of text.matchAll(/from "(\.[^"]+)"/g)) {
      const helper = join(dirname(path), imported);
      if (!helper.startsWith("src/") && !helper.startsWith("dist/") && existsSync(helper)) paths.add(helper);
    }
  }
  return texts.join("\n");
}

async function listSystems(entries) {
  const ofFile = entries.filter(({ file }) => file === REAL_BUGS);
  if (ofFile.length === 0) return [];
  const { HUNTED_BUGS, KNOWN_BUGS } = await import("../bench/bugs/known-bugs.mjs");
  const chosen = matchTests(ofFile);
  const replayed = [...KNOWN_BUGS, ...HUNTED_BUGS]
    .filter(({ name }) => existsSync(`reports/bugs/${name}.yaml`) && chosen.test(`the replay command shows ${name}`))
    .map(({ scenario, system = dirname(scenario) }) => system);
  const hasOtherTests = ofFile.some(({ test }) => !test?.startsWith("the replay command shows "));
  return [...replayed, ...(hasOtherTests ? ["etcd", "libraries", "nats"] : [])];
}

export async function listNeeds(entries) {
  const files = entries.flatMap(({ file }) => file ?? []);
  const text = readWithHelpers(files);
  const needs = [
    ...entries.flatMap((entry) => entry.needs ?? []),
    ...(files.length > 0 ? ["servers"] : []),
    ...Object.keys(MENTIONS).filter((name) => MENTIONS[name].test(text)),
    ...(await listSystems(entries)).map((system) => `system:${system}`),
  ];
  return [...new Set(needs)];
}
