import { z } from "zod";
import { findFixedReason } from "./settings.ts";

export const DEFAULT_PORT = 5_432;

const name = z.string().regex(/^[^\0]{1,63}$/, { error: "a name of 1 to 63 characters" });
const INIT = "a file, a folder or SQL, or a list of them";

export const postgresConfig = z.strictObject({
  user: name.optional().describe("Name of a superuser to create, in addition to postgres."),
  password: z
    .union([z.string(), z.int()], { error: "a text" })
    .optional()
    .describe("Password of `user`. Without it, any password works."),
  database: name.optional().describe("Name of a database to create, owned by `user`; default the user's name."),
  port: z.int().min(1).max(65_535).optional().describe(`Port of the server. Default ${DEFAULT_PORT}.`),
  init: z
    .union([z.string().min(1), z.array(z.string().min(1))], { error: INIT })
    .optional()
    .describe("Files, folders or text with SQL for a new database."),
  settings: z
    .record(
      z.string().regex(/^[A-Za-z_][\w.]*$/, { error: "the name of a setting" }),
      z.union([z.string(), z.number(), z.boolean()], { error: "a text, a number, true or false" }),
    )
    .superRefine((settings, context) => {
      for (const [key, value] of Object.entries(settings)) {
        const reason = findFixedReason(key, value);
        if (reason !== undefined)
          context.addIssue({ code: "custom", path: [key], message: `this setting to be left out, because ${reason}` });
      }
    })
    .optional()
    .describe("Settings for postgresql.conf."),
  bin: z.string().min(1).optional().describe("The folder of the server's programs."),
});

export type PostgresConfig = z.output<typeof postgresConfig>;

/** The user and the database, with the defaults of Docker's image. */
export function findAccount({ user = "postgres", database = user }: PostgresConfig): {
  user: string;
  database: string;
} {
  return { user, database };
}
