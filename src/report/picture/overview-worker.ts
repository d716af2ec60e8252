// Script of an OverviewThread: answers each model with its picture. An error ends the thread.
import Module from "node:module";
import { parentPort } from "node:worker_threads";
import { renderOverview, type OverviewModel } from "./svg-overview.ts";
import { loadSvgRenderer } from "./svg-renderer.ts";

// Each thread has its own setting; see `cli/start.ts`.
(Module as { enableCompileCache?: () => unknown }).enableCompileCache?.();

const renderer = await loadSvgRenderer();
// The first picture compiles most of the DOM, and nothing waits for this one.
renderer.create(1, 1).serialize();
parentPort?.on("message", (model: OverviewModel) => {
  parentPort?.postMessage(renderOverview(model, renderer));
});
