import { describe, expect, it } from "vitest";
import { buildModel } from "../../src/report/model/build-model.ts";
import { OverviewThread } from "../../src/report/picture/overview-thread.ts";
import { renderOverview } from "../../src/report/picture/svg-overview.ts";
import { loadSvgRenderer } from "../../src/report/picture/svg-renderer.ts";
import { syntheticRun } from "./synthetic.ts";

const BUILT = new URL("../../dist/report/picture/overview-worker.js", import.meta.url);
const { result, trace } = syntheticRun({});
const model = buildModel(result, trace);

describe("the thread for overviews", () => {
  it("gives each caller the picture that this thread draws", async () => {
    const thread = new OverviewThread(BUILT);
    const models = [model, { ...model, endTime: 2 * model.endTime }];
    const renderer = await loadSvgRenderer();
    const pictures = await Promise.all(models.map((one) => thread.draw(one)));
    expect(pictures).toEqual(models.map((one) => renderOverview(one, renderer)));
    expect(pictures[0]).not.toBe(pictures[1]);
  });

  it.each(["import 'a-missing-package'", "process.exit(0)"])(
    "leaves the picture to its caller after %s",
    async (code) => {
      const thread = new OverviewThread(new URL(`data:text/javascript,${code}`));
      expect(await thread.draw(model)).toBeUndefined();
      expect(await thread.draw(model)).toBeUndefined();
    },
  );
});
