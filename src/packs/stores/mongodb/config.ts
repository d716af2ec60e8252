import { z } from "zod";
import { serverFields } from "../../../hosts/threaded/define-server.ts";

export const MONGODB = { program: "mongodb", title: "MongoDB" } as const;
export const DEFAULT_PORT = 27_017;
export const DEFAULT_DATABASE = "test";
export const DEFAULT_REPLICA_SET = "rs0";

const INIT = "a file, a folder or a script, or a list of them";

/** Server parameters that the simulation depends on, each with the reason. */
const FIXED_PARAMETERS: Readonly<Record<string, string>> = {
  diagnosticDataCollectionEnabled: "the server's diagnostic data describes the real machine",
};

/** Keys of `settings` that belong to the replica set. All others are server parameters. */
export const SET_SETTINGS: readonly string[] = [
  "chainingAllowed",
  "heartbeatIntervalMillis",
  "heartbeatTimeoutSecs",
  "electionTimeoutMillis",
  "catchUpTimeoutMillis",
  "catchUpTakeoverDelayMillis",
];

export const mongodbConfig = z
  .strictObject({
    user: z
      .string()
      .min(1)
      .optional()
      .describe("Name of a root user to create in `admin`. With it, clients must log in."),
    password: z
      .union([z.string().min(1), z.int()], { error: "a text" })
      .optional()
      .describe("Password of `user`."),
    database: z
      .string()
      .regex(/^[^\0/\\. "$]{1,63}$/, { error: 'a name of 1 to 63 characters, without a space or one of /\\."$' })
      .optional()
      .describe(`The database of \`init\` and of \`finally\`. Default \`${DEFAULT_DATABASE}\`.`),
    replicaSet: z
      .string()
      .regex(/^[^\0/\s]+$/, { error: "a name without a space or a slash" })
      .optional()
      .describe(`Name of the replica set. Default \`${DEFAULT_REPLICA_SET}\`.`),
    port: z.int().min(1).max(65_535).optional().describe(`Port of the server. Default ${DEFAULT_PORT}.`),
    init: z
      .union([z.string().min(1), z.array(z.string().min(1))], { error: INIT })
      .optional()
      .describe("Files, folders or text for a new database: scripts of mongosh, or commands as JSON."),
    settings: z
      .record(
        z.string().regex(/^[A-Za-z_][\w.]*$/, { error: "the name of a server parameter" }),
        z.union([z.string(), z.number(), z.boolean()], { error: "a text, a number, true or false" }),
      )
      .superRefine((settings, context) => {
        for (const [key, reason] of Object.entries(FIXED_PARAMETERS))
          if (key in settings)
            context.addIssue({
              code: "custom",
              path: [key],
              message: `this setting to be left out, because ${reason}`,
            });
      })
      .optional()
      .describe(
        "Server parameters, as for `--setParameter`, and settings of the replica set, such as `electionTimeoutMillis`.",
      ),
    ...serverFields,
  })
  .superRefine(({ user, password }, context) => {
    if ((user === undefined) === (password === undefined)) return;
    const path = [user === undefined ? "password" : "user"];
    context.addIssue({ code: "custom", path, message: "both user and password, or neither" });
  });

export type MongodbConfig = z.output<typeof mongodbConfig>;

/** True if an entry of `init` is a path: it is one word, or one line that begins like a path or ends like such a file. */
export function isInitPath(text: string): boolean {
  return /^[^\s;([{]+$|^\.{0,2}\/(?![*/]).*$|^(?!\/\/).*\.(js|json)$/i.test(text);
}
