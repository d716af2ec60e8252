// The keys of a group that say what its operator does: found the cluster, change its members, start it again, and upgrade it.
import { z } from "zod";
import { imageSchema } from "./image-schema.ts";
import { commandSchema, envSchema, envValue } from "./process-schema.ts";

const SPARES = 2;
/** The operations that Faultline understands. Every other name is a command that the search may run at any time. */
export const KNOWN_OPERATIONS: readonly string[] = ["join", "leave", "recover"];

const commandList = z.array(commandSchema, { error: "a list of commands, such as [[etcdctl, defrag]]" });

const args = z.array(envValue, { error: "a list of arguments, such as [--bootstrap]" }).optional();
const startFields = {
  command: commandSchema.optional().describe("Replaces the group's command."),
  args: args.describe("Arguments that are added to the command."),
  env: envSchema.optional().describe("Variables that are added or replaced."),
};

function hasKeys(entry: object): boolean {
  return Object.keys(entry).length > 0;
}

const joinSchema = z.strictObject({
  exec: commandSchema
    .optional()
    .describe("The command that adds `{node}`. It runs on a member, and is repeated until it exits with code 0."),
  ...startFields,
  start: z
    .enum(["after", "before"])
    .default("after")
    .describe("The new node starts after the command has succeeded, or before it runs."),
  spares: z.int().min(1).max(16).default(SPARES).describe("Number of further nodes, which are down until they join."),
});

const recoverSchema = z.strictObject({
  rank: commandSchema
    .optional()
    .describe(
      "Runs on each member. The one whose output ends with the highest number starts first; default the first.",
    ),
  exec: commandSchema.optional().describe("Runs on that member before it starts."),
  ...startFields,
});

const operationSchema = z.strictObject(
  { exec: commandSchema.describe("The command. It runs on a member.") },
  { error: "an operation, such as { exec: [etcdctl, defrag] }" },
);

type AnyOperation = typeof operationSchema | typeof joinSchema | typeof recoverSchema;
/** TypeScript wants the type of an object's other keys to include those of its named keys. */
const otherOperationSchema = operationSchema as z.ZodType<
  z.output<AnyOperation> | undefined,
  z.input<AnyOperation> | undefined
>;

export const operatorFields = {
  init: commandList
    .optional()
    .describe("With `command`: commands that run on each node before its program first starts on an empty disk."),
  first: z
    .strictObject(startFields)
    .refine(hasKeys, { error: "at least one of command, args and env" })
    .optional()
    .describe(
      "With `command`: changes for the start with which the first member founds the cluster. The others then start one by one, each when the one before it is ready.",
    ),
  setup: commandList
    .optional()
    .describe(
      "With `command`: commands that run once on the first member, when all members are ready. The group counts as ready after them.",
    ),
  operator: z
    .object({
      join: joinSchema
        .optional()
        .describe("Adds a member. `command`, `args` and `env` hold for each start of that node."),
      leave: operationSchema.optional().describe("Removes the member `{node}`, which is then stopped."),
      recover: recoverSchema
        .optional()
        .describe(
          "Starts the group after all of it was down. `command`, `args` and `env` hold for the member that starts first.",
        ),
    })
    .catchall(otherOperationSchema)
    .optional()
    .describe(
      "With `command`: the [operations](operator.md) of this group by name. A search mixes them with its faults.",
    ),
  status: commandSchema
    .optional()
    .describe(
      "With `command`: a command that prints the state of a member, such as `[etcdctl, endpoint, status]`. After a failure, a second run starts it on each member just before the violation, and the [summary](operator.md#show-the-status-of-each-member) shows the lines that differ.",
    ),
  upgrade: z
    .strictObject({
      command: startFields.command,
      image: imageSchema.optional().describe("Replaces the group's image."),
      env: startFields.env,
    })
    .refine(hasKeys, { error: "at least one of command, image and env" })
    .optional()
    .describe("With `command`: the next version of the group. A search upgrades it under load and faults."),
};

export type OperatorKeys = z.output<z.ZodObject<typeof operatorFields>>;

/** For `superRefine`: refuses these keys in a group that runs no Linux program. */
export function checkNeedsCommand(group: OperatorKeys, context: z.RefinementCtx): void {
  for (const key of Object.keys(operatorFields))
    if (Reflect.get(group, key) !== undefined)
      context.addIssue({ code: "custom", message: "no such key without command or image", path: [key] });
}

export function countSpares({ operator }: OperatorKeys): number {
  return operator?.join?.spares ?? 0;
}

/** The operations of a group that are plain commands. */
export function listOperations({ operator = {} }: OperatorKeys): z.output<typeof operationSchema>[] {
  return Object.entries(operator).flatMap(([name, operation]) =>
    KNOWN_OPERATIONS.includes(name) ? [] : (operation as z.output<typeof operationSchema>),
  );
}
