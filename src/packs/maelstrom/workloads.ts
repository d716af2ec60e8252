// Maelstrom's workloads. Each is a kind of `packs/workloads`, whose rules judge it, with a client of ours in place of the user's.
import { z } from "zod";
import { ISOLATION_LEVELS } from "../../history/anomaly.ts";
import type { Workload } from "../../lab/pack/workload.ts";
import type { ClientModule } from "../../sim/client-module.ts";
import type { NodeEnv, Program } from "../../ports/node.ts";
import { startClient } from "../workloads/client/client.ts";
import type { ModuleClientConfig } from "../workloads/client/team.ts";
import { durableReadsField, writeOnceKeysField } from "../workloads/fields.ts";
import type { GeneratorOptions, Kind } from "../workloads/kind.ts";
import { counter } from "../workloads/kinds/counter.ts";
import { echo } from "../workloads/kinds/echo.ts";
import { listAppend, rwRegister } from "../workloads/kinds/list-append.ts";
import { log } from "../workloads/kinds/log.ts";
import { register } from "../workloads/kinds/register.ts";
import { set } from "../workloads/kinds/set.ts";
import { uniqueIds } from "../workloads/kinds/unique-ids.ts";
import { defineWorkload } from "../workloads/pack.ts";
import * as clients from "./clients.ts";
import { Connection } from "./connection.ts";
import { DEFAULT_TOPOLOGY, PROTOCOL, TOPOLOGIES } from "./names.ts";
import { speaksMaelstrom } from "./rule.ts";

export const maelstromFields = {
  topology: z
    .enum(TOPOLOGIES)
    .optional()
    .describe(`For \`broadcast\`: the neighbours that each node is offered. Default ${DEFAULT_TOPOLOGY}.`),
  consistency: z
    .enum(ISOLATION_LEVELS)
    .default("strict-serializable")
    .describe("For `txn-list-append` and `txn-rw-register`: the isolation level."),
  staleReads: z
    .boolean()
    .default(true)
    .describe("For `g-counter` and `pn-counter`: only the final reads must include every acknowledged addition."),
  durableReads: z
    .boolean()
    .default(true)
    .describe("For `broadcast` and `g-set`: an element that a read has returned must stay."),
};

interface Row {
  readonly name: string;
  readonly kind: Kind;
  readonly createClient: clients.CreateClient;
  /** Replace the kind's own keys in a scenario. */
  readonly fields?: z.ZodRawShape;
  /** True if it hides the workload of its kind, and so must still take a user's client. */
  readonly takesClient?: boolean;
  readonly mix?: Partial<GeneratorOptions>;
  /** True if Maelstrom ends it with one read at each node. */
  readonly hasOneFinalRead?: boolean;
}

/** Maelstrom's share of reads. The targets of its exercises for messages per operation count on it. */
const HALF_READS = { readPercent: 50 };
/** Time for which Maelstrom waits between the load and its final reads. */
const RECOVERY_MS = 10_000;
/** Maelstrom's keys and values begin with 0, and its compare-and-sets do not wait for a key to exist. */
const EDGE_CASES = { usesZero: true, comparesAbsentKeys: true };
const SET = { kind: set, mix: HALF_READS, hasOneFinalRead: true };
const COUNTER = {
  hasOneFinalRead: true,
  kind: counter,
  createClient: clients.counterClient,
  fields: { staleReads: maelstromFields.staleReads },
};
const TRANSACTIONS = { fields: { consistency: maelstromFields.consistency } };

const ROWS: readonly Row[] = [
  { name: "echo", kind: echo, createClient: clients.echoClient },
  { name: "unique-ids", kind: uniqueIds, createClient: clients.idClient, takesClient: true },
  {
    name: "broadcast",
    ...SET,
    createClient: clients.broadcastClient,
    fields: { topology: maelstromFields.topology, durableReads: maelstromFields.durableReads },
  },
  { name: "g-set", ...SET, createClient: clients.setClient, fields: { durableReads: maelstromFields.durableReads } },
  { name: "g-counter", ...COUNTER, mix: HALF_READS },
  { name: "pn-counter", ...COUNTER, mix: { ...HALF_READS, subtracts: true } },
  {
    name: "lin-kv",
    kind: register,
    createClient: clients.registerClient,
    fields: { writeOnceKeys: writeOnceKeysField },
  },
  { name: "txn-list-append", kind: listAppend, createClient: clients.listAppendClient, ...TRANSACTIONS },
  { name: "txn-rw-register", kind: rwRegister, createClient: clients.rwRegisterClient, ...TRANSACTIONS },
  { name: "kafka", kind: log, createClient: clients.logClient, fields: { durableReads: durableReadsField } },
];

function createModule(env: NodeEnv, { name, createClient }: Row, options: clients.ClientOptions): ClientModule {
  const connection = new Connection(env);
  const open = (node: string): void => {
    connection.node = node;
  };
  const functions = { open, ...createClient(connection, options) };
  return {
    name: `The client of ${name}`,
    load: () => Promise.resolve(functions),
    watchConnections: () => ({ stop: () => undefined, destroy: () => undefined }),
  };
}

function adaptKind({ kind, mix, hasOneFinalRead = false }: Row): Kind {
  return {
    ...kind,
    ...(hasOneFinalRead && { quietMs: RECOVERY_MS }),
    createGenerator: (options) => kind.createGenerator({ ...options, ...mix, ...EDGE_CASES }),
  };
}

function defineRow(row: Row): Workload {
  const { name, kind, fields = {}, takesClient = false } = row;
  const { client, program, rules = [], ...workload } = defineWorkload({ ...kind, fields });
  const own: Program<Omit<ModuleClientConfig, "module"> & { readonly module?: ClientModule }> = {
    name: program.name,
    start(env, config) {
      const { keys, module = createModule(env, row, { keys }) } = config;
      return startClient(env, { ...config, module }, adaptKind(row));
    },
  };
  return {
    ...workload,
    name,
    program: own,
    rules: [...rules, speaksMaelstrom],
    builtInClient: { protocol: PROTOCOL, keys: kind.keys ?? 1 },
    ...(takesClient && client !== undefined && { client }),
  };
}

export const WORKLOADS = ROWS.map(defineRow);
