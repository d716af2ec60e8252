// Keys of everything that runs a Node.js file: nodes, scripts among the workloads, and entries of `finally`.
import { z } from "zod";
import type { EnvValue } from "../../sim/node/loader/environment.ts";
import { allowAbsentKeys, oneOrMore } from "./config-schema.ts";

const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);
const eachMember = z.strictObject({ eachMember: z.string(), split: z.boolean().optional() });
export const envValue = z.union([scalar, z.strictObject({ eachPeer: z.string() }), eachMember], {
  error: 'a text, or { eachPeer: "http://{id}:3000" }, or the same with eachMember',
});
const assignments = z
  .array(z.string().regex(/^[^=\s]+=/, { error: "KEY=VALUE" }))
  .transform((lines) => Object.fromEntries(lines.map((line) => line.split(/=(.*)/s, 2) as [string, string])));

const isPort = (text: string): boolean => /^[1-9]\d*$/.test(text) && Number(text) <= 65_535;

export const envSchema = z
  .union([allowAbsentKeys(z.record(z.string(), envValue)), assignments], {
    error: "a map of variables, or a list of KEY=VALUE",
  })
  .transform((variables): Record<string, EnvValue> => variables);

const fileSource = z.union([z.string().min(1), z.strictObject({ text: z.union([scalar, z.array(envValue)]) })], {
  error: 'a file, or { text: "id={index}" } with a text or a list of lines',
});

export const processFields = {
  env: envSchema
    .optional()
    .describe(
      "With `run` or `command`: environment variables, as a map or a list of KEY=VALUE. `{id}` becomes the node's name, `{index}` its number in its group, and `{index0}` that number counted from 0. `{peers}` lists its peers and `{members}` all members of its group, separated by commas. `{{id}}` is the text `{id}`. `{ eachPeer: TEXT }` repeats a text for each other node of the group, and `{ eachMember: TEXT }` for each member.",
    ),
  envFile: oneOrMore(z.string().min(1), "a file, such as .env.test, or a list of files")
    .optional()
    .describe(
      "With `run` or `command`: files in the format of `node --env-file`. Later files win, and `env` wins over all.",
    ),
  localhost: allowAbsentKeys(
    z.record(
      z.string().refine(isPort, { error: "a port, such as 5432" }),
      z.string().refine((to) => /^[\w.-]+(:\d+)?$/.test(to) && isPort(to.split(":")[1] ?? "1"), {
        error: "a host, or a host and a port, such as db:5432",
      }),
      { error: "ports with their hosts, such as { 5432: db }" },
    ),
  )
    .optional()
    .describe('With `run`: ports of `localhost` that lead to other nodes, such as `{ 5432: db, 6380: "cache:6379" }`.'),
  files: allowAbsentKeys(
    z.record(z.string().min(1), fileSource, {
      error: "paths with their files, such as { config.yml: ./test.yml }",
    }),
  )
    .optional()
    .describe(
      "With `run` or `command`: files that the process finds under another path, such as `{ config.yml: ./test.yml }`. A key is absolute or starts at `cwd`, and a value starts at the scenario file. With `command` or `image` it may be a folder. For a `command` node, a value may also be `{ text: TEXT }`, with the placeholders of `env`; in a list of lines, `{ eachMember: TEXT }` gives one line for each member.",
    ),
  args: z.array(scalar).optional().describe("With `run`: arguments of the file, with the placeholders of `env`."),
  cwd: z
    .string()
    .min(1)
    .optional()
    .describe(
      "With `run`: working directory, relative to the scenario file; default the folder of the file's package. With `command`: a folder within `config.folder`, of which the node then has a copy that it may change. With `image`: replaces its WORKDIR.",
    ),
};

/** The entries of `files` that name real files. */
export function listRealFiles({ files = {} }: Pick<ProcessSpec, "files">): [string, string][] {
  return Object.entries(files).filter((entry): entry is [string, string] => typeof entry[1] === "string");
}

export const runSchema = z.string({ error: "a file, such as ./worker.js" }).min(1);

export { COMMAND_PROGRAM } from "../../sim/faults/process/command-fields.ts";

export const commandSchema = z
  .array(envValue, { error: "a list of a program and its arguments, such as [python3, ./server.py]" })
  .refine(([first]) => typeof first === "string" && first !== "", {
    error: "a list that begins with a program, such as [python3, ./server.py]",
  })
  .transform((words): EnvValue[] => words);

/** The keys that do not go with `command`, and the way to do without each. */
const NOT_WITH_COMMAND = {
  program: "only one of program, run and command",
  run: "only one of program, run and command",
  args: "no args with command; add them to its list",
  localhost: "no localhost with command; pass the name of the other node in its arguments or in env",
};

/** For `superRefine`: refuses keys that mean nothing for a command. */
export function checkFitsCommand(spec: object, context: z.RefinementCtx): void {
  for (const [key, message] of Object.entries(NOT_WITH_COMMAND))
    if (Reflect.get(spec, key) !== undefined) context.addIssue({ code: "custom", message, path: [key] });
}

export const afterSchema = oneOrMore(z.string().min(1), "the name of a node or group, or a list of them");

/** A file with the settings of its process. */
export type ProcessSpec = z.output<z.ZodObject<typeof processFields>> & { readonly run?: string | undefined };

/** For `superRefine`: refuses keys that mean nothing without a file. */
export function checkNeedsRun(spec: ProcessSpec, context: z.RefinementCtx, more: readonly string[] = []): void {
  if (spec.run !== undefined) return;
  for (const key of [...Object.keys(processFields), ...more])
    if (Reflect.get(spec, key) !== undefined)
      context.addIssue({ code: "custom", message: "no such key without run", path: [key] });
}

/** `worker.js`; a file without an ending keeps its `./`, so that it is no program's name. */
export function formatFileName(run: string): string {
  const short = run.replace(/^\.\//, "");
  return /[./]/.test(short) ? short : run;
}
