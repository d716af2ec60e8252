// The object `db` of mongosh.
import { asList, type Document } from "../protocol/bson.ts";
import { checkOptions, refuseExtras, withAnyArguments, type Method, type Methods } from "./arguments.ts";
import { createCollection } from "./collection.ts";
import { Cursor, type Run } from "./cursor.ts";

export interface DatabaseOptions {
  /** Runs a command with its `$db`. */
  readonly run: Run;
  readonly createId: () => unknown;
}

export function createDatabase(database: string, options: DatabaseOptions): object {
  const run: Run = (command) => options.run({ ...command, $db: database });
  const open = (name: string): object => createDatabase(name, options);
  const getCollection = (name: string): object =>
    withMembers(createCollection(run, name, options.createId), `db.${name}`, (part) =>
      getCollection(`${name}.${part}`),
    );
  const toCommand = (command: string | Document): Document =>
    typeof command === "string" ? { [command]: 1 } : command;
  const write = (command: Document, writeConcern: Document | undefined): Document =>
    run(writeConcern === undefined ? command : { ...command, writeConcern });
  // The server names each field of a command that it does not know.
  const methods = {
    getName: () => database,
    toString: () => database,
    getSiblingDB: open,
    getMongo: () => ({ getDB: refuseExtras("getDB", open) }),
    getCollection,
    getCollectionNames: () => new Cursor(run, { listCollections: 1, nameOnly: true }).map(({ name }) => name),
    runCommand: (command: string | Document) => run(toCommand(command)),
    adminCommand: (command: string | Document) => options.run({ ...toCommand(command), $db: "admin" }),
    createCollection: (create: string, rest?: Document) => run({ create, ...rest }),
    createView: (create: string, viewOn: string, pipeline: unknown, rest?: Document) =>
      run({ create, viewOn, pipeline, ...checkOptions(rest, ["collation", "writeConcern"]) }),
    dropDatabase: (concern?: Document) => write({ dropDatabase: 1 }, concern),
    // A script has all privileges anyway.
    auth: withAnyArguments(() => ({ ok: 1 })),
    createUser: ({ user, ...rest }: Document, concern?: Document) => write({ createUser: user, ...rest }, concern),
    updateUser: (updateUser: string, rest: Document, concern?: Document) => write({ updateUser, ...rest }, concern),
    dropUser: (dropUser: string, concern?: Document) => write({ dropUser }, concern),
    getUser: (usersInfo: string, rest?: Document) => asList(run({ usersInfo, ...rest })["users"])[0] ?? null,
    getUsers: (rest?: Document) => run({ usersInfo: 1, ...rest }),
    createRole: ({ role, ...rest }: Document, concern?: Document) => write({ createRole: role, ...rest }, concern),
    grantRolesToUser: (grantRolesToUser: string, roles: unknown, concern?: Document) =>
      write({ grantRolesToUser, roles }, concern),
  };
  return withMembers(methods, "db", getCollection);
}

/** Any other property is a collection, as in `db.fs.files`. A call of it is a method that this shell lacks. */
function withMembers(methods: Methods, path: string, getMember: (name: string) => object): object {
  const refuse = (): never => {
    throw new Error(`${path}() is not supported by the mongosh of Faultline. Use db.runCommand instead`);
  };
  const findMember = (name: string): unknown =>
    Object.hasOwn(methods, name) ? refuseExtras(`${path}.${name}`, methods[name] as Method) : getMember(name);
  return new Proxy(refuse, {
    get: (_, key): unknown => (typeof key === "string" ? findMember(key) : undefined),
  });
}
