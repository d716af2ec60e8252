// The rows that the README, the guide to CI and the reference show. Only those rows run here; the worker tutorial runs its whole table in a release.
import { join } from "node:path";
import { expect, it } from "vitest";
import { readText } from "../read-text.mjs";
import { createFolder } from "../suite/folder.ts";
import { missingLine, snippetsOf } from "./snippets.ts";

const findBlock = (page: string, part: string): string =>
  snippetsOf(page).find(({ text }) => text.includes(part))!.text;

function expectShown({ text }: { readonly text: string }, shown: string): void {
  expect(missingLine(text, shown), text).toBeUndefined();
}

it("the guide to CI shows lines of a golden screen", () => {
  expectShown({ text: readText("test/golden/screens/regression.txt") }, findBlock("docs/guides/ci.md", "caused by"));
});

it("the README's cluster, which is the tutorial's, gives its table", async () => {
  const peer = readText("examples/election/peer.mjs");
  const { runWarm } = createFolder({ "peer.mjs": peer, "cluster.yaml": readText("examples/election/cluster.yaml") });
  expectShown(await runWarm("run cluster.yaml --no-report"), findBlock("README.md", "the leader of n is isolated"));
  expect(findBlock("docs/start/test-your-cluster.md", "createServer")).toBe(peer);
});

it("the guide's longer election timeout makes its row worse", async () => {
  const page = "docs/guides/ci.md";
  const reference = "docs/reference/formats.md";
  const { path, runWarm, edit } = createFolder({ "failover.yaml": findBlock(page, "# failover.yaml") });
  expectShown(await runWarm("run failover.yaml --update --no-report"), findBlock(page, "Commit it."));
  expectShown({ text: readText(join(path, "failover.accepted")) }, findBlock(reference, "rows:"));
  edit("failover.yaml", "300ms", "2s");
  const worse = await runWarm("run failover.yaml --no-report");
  expectShown(worse, findBlock(page, "got worse"));
  expect(worse.code).toBe(1);
});
