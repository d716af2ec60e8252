// A process that takes a data folder and gives it back, again and again, and counts how often somebody else had it too.
import { mkdirSync, rmdirSync } from "node:fs";
import { takeDataDir } from "../../src/live/data-dir.ts";
import { FailStopError } from "../../src/ports/errors.ts";

const { folder, times } = JSON.parse(process.argv[2] ?? "") as { folder: string; times: number };
let both = 0;
for (let taken = 0; taken < times;) {
  let giveBack: () => void;
  try {
    giveBack = takeDataDir(folder, "n1");
  } catch (error) {
    if (error instanceof FailStopError) continue;
    throw error;
  }
  taken++;
  const alone = `${folder}-alone`;
  try {
    mkdirSync(alone);
    for (const end = performance.now() + 1; performance.now() < end;);
    rmdirSync(alone);
  } catch {
    both++;
  }
  giveBack();
}
process.stdout.write(`${JSON.stringify({ kind: "ended", both })}\n`);
