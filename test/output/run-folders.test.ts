import { describe, expect, it } from "vitest";
import { folderNames } from "../../src/output/reports-folder.ts";
import type { LoadedScenario } from "../../src/lab/scenario/model.ts";

const loaded = (name: string, path?: string) =>
  ({
    scenario: { name },
    ...(path === undefined ? {} : { source: { path, sha256: "" } }),
  }) as unknown as LoadedScenario;

describe("the folders of runs", () => {
  it("are called as their scenarios are", () => {
    expect(folderNames([loaded("a", "a.yaml"), loaded("b")])).toEqual(["a", "b"]);
  });

  it("are one each where scenarios share a name", () => {
    const paths = ["split.yaml", "old/split.yaml", "old/other.yaml", "new/old/split.yaml", "new/old/split.yaml"];
    const names = folderNames(paths.map((path) => loaded("split", path)));
    expect(names).toEqual(["split", "split~old", "split~other", "split~2", "split~3"]);
  });
});
