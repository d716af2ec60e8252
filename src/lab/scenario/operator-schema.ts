// The keys of a group that say what its operator does: found the cluster, change its members, start it again, and upgrade it.
import { z } from "zod";
import { valueAt } from "./problems.ts";
import { imageSchema } from "./image-schema.ts";
import { REQUEST_COMMAND } from "../../sim/faults/process/command-fields.ts";
import { plainSchema } from "./config-schema.ts";
import { commandSchema, envSchema, envValue, runSchema } from "./process-schema.ts";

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

const REQUEST_TEXT = 'a method and a URL or a path, such as "POST http://{node}:8000/leave"';
const requestFields = {
  request: z
    .string({ error: REQUEST_TEXT })
    .regex(/^[A-Z]+ (\/|https?:\/\/)\S*$/, { error: REQUEST_TEXT })
    .optional()
    .describe("With `run`, in place of `exec`: a request. A path goes to the member on which a command would run."),
  json: plainSchema.optional().describe("The body of that request."),
};

type WrittenOperation = z.output<z.ZodObject<typeof requestFields>> & { readonly exec?: Command | undefined };
type Command = z.output<typeof commandSchema>;

/** A request is the one command that a node with `run` has. */
function withCommand<Operation extends WrittenOperation>({
  request,
  json,
  ...operation
}: Operation): Omit<Operation, "request" | "json"> {
  if (request === undefined) return operation;
  const body = json === undefined ? [] : [JSON.stringify(json)];
  return { ...operation, exec: [REQUEST_COMMAND, ...request.split(" "), ...body] };
}

function hasOneCommand({ exec, request }: WrittenOperation): boolean {
  return exec === undefined || request === undefined;
}

const joinSchema = z
  .strictObject({
    exec: commandSchema
      .optional()
      .describe("The command that adds `{node}`. It runs on a member, and is repeated until it exits with code 0."),
    ...requestFields,
    ...startFields,
    start: z
      .enum(["after", "before"])
      .default("after")
      .describe("The new node starts after the command has succeeded, or before it runs."),
    spares: z.int().min(1).max(16).default(SPARES).describe("Number of further nodes, which are down until they join."),
  })
  .refine(hasOneCommand, { error: "either exec or request" })
  .transform(withCommand);

const recoverSchema = z.strictObject({
  rank: commandSchema
    .optional()
    .describe(
      "Runs on each member. The one whose output ends with the highest number starts first; default the first.",
    ),
  exec: commandSchema.optional().describe("Runs on that member before it starts."),
  ...startFields,
});

const AN_OPERATION = "an operation, such as { exec: [etcdctl, defrag] } or { request: POST /compact }";
const operationSchema = z
  .strictObject(
    { exec: commandSchema.optional().describe("The command. It runs on a member."), ...requestFields },
    { error: AN_OPERATION },
  )
  .refine((operation) => hasOneCommand(operation) && (operation.exec ?? operation.request) !== undefined, {
    error: AN_OPERATION,
  })
  .transform((operation) => withCommand(operation) as { exec: Command });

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
      "With `command` or `run`: the [operations](operator.md) of this group by name. A search mixes them with its faults.",
    ),
  status: z
    .union(
      [
        commandSchema,
        z
          .strictObject({ request: requestFields.request.unwrap() })
          .transform(({ request }): Command => [REQUEST_COMMAND, ...request.split(" ")]),
      ],
      {
        error: "a command, or a request such as { request: GET /status }",
      },
    )
    .optional()
    .describe(
      "A command that prints the state of a member, such as `[etcdctl, endpoint, status]`, or with `run` a request, such as `{ request: GET /status }`. After a failure, a second run starts it on each member just before the violation, and the [summary](operator.md) shows the lines that differ.",
    ),
  upgrade: z
    .strictObject({
      run: runSchema.optional().describe("Replaces the group's file."),
      command: startFields.command,
      image: imageSchema.optional().describe("Replaces the group's image."),
      env: startFields.env,
    })
    .refine(hasKeys, { error: "at least one of run, command, image and env" })
    .optional()
    .describe("With `command` or `run`: the next version of the group. A search upgrades it under load and faults."),
};

export type OperatorKeys = z.output<z.ZodObject<typeof operatorFields>>;

/** For `superRefine`: refuses those of these keys that the kind of a group cannot have. */
export function checkOperatorKeys(
  group: OperatorKeys & { readonly run?: string | undefined },
  { isCommand, context }: { readonly isCommand: boolean; readonly context: z.RefinementCtx },
): void {
  const refuse = (path: string[], message: string): void => context.addIssue({ code: "custom", message, path });
  const { operator = {}, status, upgrade, run } = group;
  const commands = [
    ...Object.entries(operator).map(([name, operation]) => ({ path: ["operator", name], exec: operation?.exec })),
    { path: ["status"], exec: status },
  ];
  if (isCommand) {
    if (upgrade?.run !== undefined) refuse(["upgrade", "run"], "no such key without run; use command or image");
    for (const { path, exec } of commands)
      if (isRequestCommand(exec)) refuse(path, "a command, such as curl, since the group has no run");
    return;
  }
  const allowed = run === undefined ? [] : ["operator", "status", "upgrade"];
  for (const key of Object.keys(operatorFields).filter((own) => !allowed.includes(own)))
    if (Reflect.get(group, key) !== undefined)
      refuse([key], `no such key without ${["init", "first", "setup"].includes(key) ? "" : "run, "}command or image`);
  if (run === undefined) return;
  const ofCommands = [
    ["operator", "recover"],
    ["operator", "join", "command"],
    ["upgrade", "command"],
    ["upgrade", "image"],
  ];
  for (const path of ofCommands)
    if (valueAt(group, path) !== undefined) refuse(path, "no such key without command or image");
  for (const { path, exec } of commands)
    if (exec !== undefined && !isRequestCommand(exec))
      refuse(path, "a request, such as { request: POST /leave }, since a node with run has no commands");
}

export function isRequestCommand(command: readonly unknown[] | undefined): boolean {
  return command?.[0] === REQUEST_COMMAND && /^[A-Z]+$/.test(String(command[1]));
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
