// The false alarms of the rows that break single calls, on correct generated services. For the figures of a new set:
//
//   SERVICE_SEED=any-text npx vitest run test/costs/single-calls
import { resolve } from "node:path";
import seedrandom from "seedrandom";
import { expect, it } from "vitest";
import { createFiles } from "../services/folder.mjs";
import { generate, shuffle } from "../services/generate.mjs";
import { linkServicePackages } from "../services/packages.mjs";
import { createFolder } from "../suite/folder.ts";

const seed = process.env["SERVICE_SEED"] ?? "calls";
const services = shuffle(generate(seed).services, seedrandom(seed)).slice(0, 10);

it.for(services)("the correct service $name passes them", { timeout: 900_000 }, (service) => {
  const files = createFiles(service);
  const folder = createFolder({ ...files, "scenario.yaml": `${files["scenario.yaml"]}incidents: all\n` });
  linkServicePackages(folder.path, resolve("."));
  const { code, text } = folder.run("run scenario.yaml -t fails.once|cut.short|after.an.outage --no-report");
  console.log(text);
  expect(code).toBe(0);
});
