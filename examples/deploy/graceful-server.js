// After SIGTERM this process fails its health check, serves until the balancer has noticed, and finishes open requests.
import { app } from "./app.js";

const server = app.listen(3000);

process.once("SIGTERM", () => {
  app.locals.isStopping = true;
  setTimeout(() => server.close(), 3_000);
});
