import type { ProgramDefinition } from "../../lab/pack/program.ts";
import { balancerConfig } from "./balancer/config.ts";
import { stubConfig } from "./stub/routes.ts";
import type { RunningStub } from "./stub/server.ts";

export const httpStub: ProgramDefinition = {
  name: "http-stub",
  isServer: true,
  config: stubConfig,
  isRaw: true,
  states: {},
  atEnd: () => "is-outside",
  openStore: (running) => (running as RunningStub).openStore(),
  load: async () => (await import("./stub/server.ts")).stubServer,
};

export const loadBalancer: ProgramDefinition = {
  name: "load-balancer",
  isServer: true,
  config: balancerConfig,
  isReadyOnListen: true,
  states: { "backend>": ["up", "down", "removed"] },
  atEnd: () => "is-outside",
  load: async () => (await import("./balancer/server.ts")).balancerServer,
};
