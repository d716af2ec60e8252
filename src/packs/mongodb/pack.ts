// A stock MongoDB as a replica set. `server` sets it up and watches it, `protocol` reads its wire format, and `shell` runs scripts.
//
// Models: everything that mongod does, by running it: transactions, elections, replication, rollbacks and crash recovery.
// Omits: sharding, arbiters, compression, and a server without a replica set.
import type { Pack } from "../../lab/pack/pack.ts";
import { mongodbDecoder } from "./protocol/decoder.ts";

export const mongodb: Pack = {
  name: "mongodb",
  decoders: [mongodbDecoder],
  drivers: async () => (await import("./drivers.ts")).MONGODB_DRIVERS,
};
