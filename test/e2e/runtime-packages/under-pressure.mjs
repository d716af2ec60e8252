// The plugin measures the event loop once a second, and answers 503 if it seems blocked.
import { setTimeout as delay } from "node:timers/promises";
import underPressure from "@fastify/under-pressure";
import fastify from "fastify";

const app = await fastify().register(underPressure, { maxEventLoopDelay: 5, maxEventLoopUtilization: 0.5 });
app.get("/", () => "ok");
await delay(2_500);
console.log((await app.inject("/")).statusCode);
process.exit(3);
