// A value that stands in the code of a project is no secret to a scenario in the same repository.
import { spawnSync } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { globFiles } from "../runner/files/glob-files.ts";

const CODE_FILE = /\.([cm]?[jt]sx?|sql)$|(^|\/)(tests?|__tests__|fixtures|seeds?)\/.*\.json$/;
/** The proof scripts among the reports of `explore` have the real values of their requests. */
const PRIVATE_FILE = /node_modules\/|secret|credential|\.local\.|(^|\/)explore[^/]*\/[^/]*\.cjs$/i;
const FILE_MAX = 512 * 1_024;

/** The code of a project, without what git ignores. */
export function readProjectCode(folder = "."): string {
  const listed = spawnSync("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], {
    cwd: folder,
    encoding: "utf8",
    maxBuffer: 1 << 28,
  });
  const paths = listed.status === 0 && listed.stdout !== "" ? listed.stdout.split("\0") : globFiles("**/*", folder);
  return paths
    .filter(
      (path) =>
        CODE_FILE.test(path) &&
        !PRIVATE_FILE.test(path) &&
        (statSync(join(folder, path), { throwIfNoEntry: false })?.size ?? Infinity) < FILE_MAX,
    )
    .map((path) => readFileSync(join(folder, path), "utf8"))
    .join("\n");
}
