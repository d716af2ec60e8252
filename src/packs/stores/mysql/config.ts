import { z } from "zod";
import { serverFields } from "../../../hosts/threaded/define-server.ts";
import { findRefusalReason } from "./settings.ts";

const INIT = "a file, a folder or SQL, or a list of them";
const password = z.union([z.string(), z.int()], { error: "a text" });

export const DEFAULT_PORT = 3_306;
export const DEFAULT_DATABASE = "test";
/** The account of Faultline's own sessions. It exists only for 127.0.0.1, which is the address of no node. */
export const OPERATOR = "faultline";

export const mysqlConfig = z
  .strictObject({
    user: z
      .string()
      .regex(/^[^\0]{1,32}$/, { error: "a name of 1 to 32 characters" })
      .optional()
      .describe("Name of a user to create, with all privileges on `database`."),
    password: password.optional().describe("Password of `user`, or of root if there is no `user`. Default: none."),
    rootPassword: password.optional().describe("Password of root. Default: none."),
    database: z
      .string()
      .regex(/^[^\0]{0,63}[^\0 ]$/, { error: "a name of 1 to 64 characters" })
      .optional()
      .describe(`Name of a database to create. Default \`${DEFAULT_DATABASE}\`.`),
    port: z.int().min(1).max(65_535).optional().describe(`Port of the server. Default ${DEFAULT_PORT}.`),
    init: z
      .union([z.string().min(1), z.array(z.string().min(1))], { error: INIT })
      .optional()
      .describe("Files, folders or text with SQL for a new database."),
    settings: z
      .record(
        z.string().regex(/^[A-Za-z][\w.-]*$/, { error: "the name of a setting" }),
        z.union([z.string(), z.number(), z.boolean()], { error: "a text, a number, true or false" }),
      )
      .superRefine((settings, context) => {
        for (const [key, value] of Object.entries(settings)) {
          const reason = findRefusalReason(key, value);
          if (reason !== undefined)
            context.addIssue({
              code: "custom",
              path: [key],
              message: `this setting to be left out, because ${reason}`,
            });
        }
      })
      .optional()
      .describe("Options of the server, as in my.cnf. An option without a value is `true`."),
    ...serverFields,
  })
  .superRefine(({ user = "root", password, rootPassword }, context) => {
    if (user === "root" && password !== undefined && rootPassword !== undefined && `${password}` !== `${rootPassword}`)
      context.addIssue({ code: "custom", path: ["password"], message: "a `user` beside root for this password" });
  });

export type MysqlConfig = z.output<typeof mysqlConfig>;

export interface Account {
  readonly user: string;
  readonly password: string;
}

/** Root, and the further user if there is one, as in Docker's images. */
export function listAccounts({ user = "root", password = "", rootPassword }: MysqlConfig): Account[] {
  if (user === "root") return [{ user, password: `${rootPassword ?? password}` }];
  return [
    { user: "root", password: `${rootPassword ?? ""}` },
    { user, password: `${password}` },
  ];
}
