import "../lab/catalog/all-packs.ts";
import { pathsOf, settingsFor } from "./config/settings.ts";
import type { FlagsOf, LIST } from "./flags.ts";
import { pc, stderr, stdout } from "./output.ts";
import { eachFile } from "./scenario-files.ts";

/** Prints every scenario with what it is about. Invalid files are reported on stderr. */
export async function run(flags: FlagsOf<typeof LIST>): Promise<number> {
  const { scenarios = ["scenarios"] } = await settingsFor(flags);
  const rows: { name: string; about: string; path: string }[] = [];
  let code = 0;
  await eachFile(pathsOf(flags.paths, { scenarios }), {
    onLoaded(path, loaded) {
      for (const { scenario } of loaded) rows.push({ name: scenario.name, about: scenario.about, path });
    },
    onError({ message }) {
      stderr.write(`${message}\n`);
      code = 2;
    },
  });
  if (flags.json) {
    stdout.write(`${JSON.stringify(rows)}\n`);
    return code;
  }
  const width = Math.max(0, ...rows.map((row) => row.name.length));
  for (const { name, about, path } of rows)
    stdout.write(`${pc.bold(name.padEnd(width))}  ${about}\n${" ".repeat(width)}  ${pc.dim(path)}\n`);
  return code;
}
