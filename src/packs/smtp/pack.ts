import type { Pack } from "../../lab/pack/pack.ts";
import type { ProgramDefinition } from "../../lab/pack/program.ts";
import { smtpConfig } from "./config.ts";
import { smtpDecoder } from "./decoder.ts";
import type { RunningMailServer } from "./server.ts";

const smtpStub: ProgramDefinition = {
  name: "smtp-stub",
  isServer: true,
  config: smtpConfig,
  isRaw: true,
  states: {},
  atEnd: () => "is-outside",
  openStore: (running) => (running as RunningMailServer).openStore(),
  load: async () => (await import("./server.ts")).mailServer,
};

/** Mail that services send: a server that keeps it, and its calls. */
export const smtp: Pack = { name: "smtp", programs: [smtpStub], decoders: [smtpDecoder] };
