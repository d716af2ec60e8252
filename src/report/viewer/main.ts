import { readBlock, readData } from "../packed/read-block.ts";
import type { RequestTable } from "../requests/request-table.ts";
import { diffPage } from "./diff-page.ts";
import { write } from "./elements.ts";
import { runPage } from "./run-page.ts";
import { unpacked } from "./unpack.ts";
import { Viewer } from "./viewer.ts";

async function start(): Promise<void> {
  try {
    const hasRequests = document.getElementById("request-data") !== null;
    const [model, requests] = await Promise.all([
      unpacked("data").then(readBlock),
      hasRequests ? unpacked("request-data").then((bytes) => readData(bytes) as RequestTable) : undefined,
    ]);
    new Viewer("runs" in model ? diffPage(model) : runPage(model, requests)).draw();
    document.documentElement.dataset["ready"] = "yes";
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    for (const id of ["says", "says-a"]) write(id, `The timeline cannot be drawn in this browser: ${reason}`);
  }
}

void start();
