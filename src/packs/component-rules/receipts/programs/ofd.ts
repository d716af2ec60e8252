import { z } from "zod";
import type { ProgramDefinition } from "../../../../lab/pack/program.ts";

export const ofd: ProgramDefinition = {
  name: "ofd",
  live: {},
  isServer: true,
  components: ["ofd", "hlc"],
  config: z.strictObject({
    checksTokens: z.boolean().optional().describe("Refuse fencing tokens below the largest one seen. Default true."),
  }),
  states: { ofd: "any" },
  load: async () => (await import("../../../../programs/ofd/server.ts")).ofdServer,
};
