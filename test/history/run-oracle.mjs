// Compares `isolation` with the brute-force oracle: node test/history/run-oracle.mjs [HISTORIES] [SEED]
import { createJiti } from "jiti";

const { compareWithOracle } = await createJiti(import.meta.url).import("./compare-isolation.ts");
const [histories = "50000", seed = "1"] = process.argv.slice(2);
for (const writes of ["append", "w"]) {
  const { disagreements, counts } = compareWithOracle({ histories: Number(histories), writes, seed });
  console.log(`${writes}: ${disagreements.length} disagreements in ${histories} histories`, counts);
  for (const line of disagreements.sort((a, b) => a.length - b.length).slice(0, 5)) console.log(line);
  if (disagreements.length > 0) process.exitCode = 1;
}
