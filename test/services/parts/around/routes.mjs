// The routes beside that for orders. The readiness probe asks the store, so a balancer drops every replica while that is away.
import { ACCOUNTS } from "./config.mjs";
import { report } from "./log.mjs";
import { readSeries } from "./store.mjs";

export async function answerRead(request, response) {
  if (request.url === "/prices") return response.end("[]");
  try {
    await readSeries(ACCOUNTS[0].series);
  } catch (error) {
    report(error);
    response.statusCode = request.url === "/ready" ? 503 : 500;
  }
  response.end();
}
