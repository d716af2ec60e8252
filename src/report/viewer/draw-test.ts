// The named steps of a test, as rows of bands above the faults.
import { drawBandRow, drawRowName } from "./draw-bands.ts";
import { ROW_PITCH, TRACK_HEIGHT } from "./layout.ts";
import type { Scene } from "./scene.ts";
import type { Surface } from "./surface.ts";

export function drawTestSteps(surface: Surface, scene: Scene): void {
  const { testRows, testTop } = scene.layout;
  if (testRows.length > 0) drawRowName(surface, scene, "Test", testTop + TRACK_HEIGHT / 2);
  testRows.forEach((bands, row) =>
    drawBandRow(surface, scene, { bands, lane: -1, top: testTop + row * ROW_PITCH, height: TRACK_HEIGHT }),
  );
}
