// A stock MongoDB as a replica set. `server` sets it up and watches it, `protocol` reads its wire format, and `shell` runs scripts.
//
// Models: everything that mongod does, by running it: transactions, elections, replication, rollbacks and crash recovery.
// Omits: sharding, arbiters, compression, and a server without a replica set.
//
// An example. The primary of three members is killed, and another takes over with the same document:
//
//   nodes:
//     - { name: db, program: mongodb, count: 3, config: { database: shop, init: "db.orders.insertOne({ n: 1 })" } }
//   faults: [{ kind: kill, node: primary, at: 2s, for: 20s }]
//   finally: [{ mongosh: "db.orders.countDocuments({})", equals: 1 }]
//
// The pack `threaded` runs each *member* of the *replica set*. The *primary* takes writes, and the *secondaries* copy its *oplog*. A
// *rollback* removes the writes of a former primary that no majority had. A *call* is a command with its answer.
import { z } from "zod";
import type { FinalKind, Pack } from "../../../lab/pack/pack.ts";
import { plainSchema } from "../../../lab/scenario/config-schema.ts";
import { assert } from "../../../ports/errors.ts";
import type { Program } from "../../../ports/node.ts";
import { defineServer } from "../../../hosts/threaded/define-server.ts";
import { isInitPath, MONGODB, mongodbConfig, type MongodbConfig } from "./config.ts";
import { mongodbStalls, mongodbStepDown } from "./faults.ts";
import type { FinalMongoshConfig, runFinalScript } from "./final.ts";
import { mongodbDecoder } from "./protocol/decoder.ts";
import { AUTHENTICATION_FAILED, UNAUTHORIZED } from "./protocol/replies.ts";

/** It loads with the server, which each such entry needs. */
let runFinal: typeof runFinalScript | undefined;

const server = defineServer(
  {
    name: MONGODB.program,
    config: mongodbConfig,
    states: { role: ["starting", "primary", "secondary", "recovering", "rollback", "removed"], undone: "any" },
    paths: { keys: ["init"], isPath: isInitPath },
    hasStore: true,
    // A secondary adds up to 15% to the timeout.
    findFailoverMs: ({ settings }) =>
      1.15 * Number((settings as MongodbConfig["settings"])?.["electionTimeoutMillis"] ?? 10_000),
  },
  async () => {
    runFinal = (await import("./final.ts")).runFinalScript;
    return (await import("./server/kind.ts")).mongodbKind;
  },
);

const finalClient: Program<FinalMongoshConfig> = {
  name: "mongosh",
  ambient: "refuse",
  start(env, config) {
    assert(runFinal !== undefined, "the server of an entry of finally has loaded");
    runFinal(env, config);
    return {};
  },
};

const finalMongosh: FinalKind = {
  key: "mongosh",
  fields: z.strictObject({
    mongosh: z.string().min(1).describe("An expression or a script of mongosh, for a group with the program mongodb."),
    node: z.string().optional().describe("The group for `mongosh`; default the only one."),
    database: z.string().optional().describe("The database for `mongosh`; default that of the group."),
    equals: plainSchema.optional().describe("For `mongosh`: the expected value, document, or list."),
  }),
  serves: server.name,
  isForGroup: true,
  program: finalClient,
};

export const mongodb: Pack = {
  name: "mongodb",
  page: { discards: { "mongodb.rollback": "rolls back" } },
  programs: [server],
  finals: [finalMongosh],
  faults: [mongodbStepDown, mongodbStalls],
  decoders: [mongodbDecoder],
  clientLibraries: [
    {
      name: "mongodb",
      programs: ["mongodb"],
      settings: { idle: "In the MongoDB driver and in mongoose: `maxIdleTimeMS: 120000`." },
    },
  ],
  drivers: async () => (await import("./drivers.ts")).MONGODB_DRIVERS,
  notes: {
    "mongodb.rollback": ({ node, fields }) =>
      fields["hasWeakWrites"] === true
        ? `${node} rolled back writes after a failover. With w=1, a primary acknowledges a write that no other member has; w=majority prevents that loss.`
        : undefined,
    "mongodb.error": ({ node, fields: { to, code, message } }) =>
      code === AUTHENTICATION_FAILED || (code === UNAUTHORIZED && String(message).includes("requires authentication"))
        ? `${node} rejected the login of ${String(to)}. Compare its connection string with config.user and config.password of ${node}; that user needs authSource=admin.`
        : undefined,
  },
  story: async ({ log, nodes }) => {
    const servers = nodes.filter(({ program, software }) => program === server.name && software !== undefined);
    return servers.length > 0
      ? new (await import("./story.ts")).MongodbStory(log, servers)
      : { triggers: [], on: () => undefined };
  },
};
