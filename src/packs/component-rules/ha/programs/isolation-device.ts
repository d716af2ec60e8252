import { noConfig, YES_NO, type ProgramDefinition } from "../../../../lab/pack/program.ts";

export const isolationDevice: ProgramDefinition = {
  name: "isolation-device",
  live: {},
  components: [],
  config: noConfig,
  states: { "isolates>": YES_NO },
  load: async () => (await import("../../../../programs/isolation-device/isolation-device.ts")).isolationDevice,
};
