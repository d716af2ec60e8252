// A process that takes a data folder and a database file beside it, and keeps them until it is killed.
import { takeDataDir } from "../../src/live/data-dir.ts";
import { takeSqliteFile } from "../../src/live/sqlite-owner.ts";

const { folder } = JSON.parse(process.argv[2] ?? "") as { folder: string };
const answers = [() => takeDataDir(folder, "n1"), () => takeSqliteFile(`${folder}.db`)].map((take) => {
  try {
    take();
    return "taken";
  } catch (error) {
    return String(error);
  }
});
process.stdout.write(`${JSON.stringify({ kind: "answered", answers })}\n`);
// Until it is killed.
setInterval(() => undefined, 1_000);
