import "reflect-metadata";
import { Controller, Get, Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import metrics from "prom-client";

class Metrics {
  async read() {
    return metrics.register.metrics();
  }
}
Get("metrics")(Metrics.prototype, "read", Object.getOwnPropertyDescriptor(Metrics.prototype, "read"));
Controller()(Metrics);
class App {}
Module({ controllers: [Metrics] })(App);

metrics.collectDefaultMetrics();
const app = await NestFactory.create(App, { logger: false });
await app.listen(3000);
const response = await fetch("http://localhost:3000/metrics");
console.log(response.status, (await response.text()).includes("nodejs_active_handles_total 0"));
await app.close();
process.exitCode = 3;
