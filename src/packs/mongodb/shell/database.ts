// The object `db` of mongosh.
import { asList, type Document } from "../protocol/bson.ts";
import { createCollection, Cursor, type Run } from "./collection.ts";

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
  const methods = {
    getName: () => database,
    toString: () => database,
    getSiblingDB: open,
    getMongo: () => ({ getDB: open }),
    getCollection,
    getCollectionNames: () => new Cursor(run, { listCollections: 1, nameOnly: true }).map(({ name }) => name),
    runCommand: (command: string | Document) => run(toCommand(command)),
    adminCommand: (command: string | Document) => options.run({ ...toCommand(command), $db: "admin" }),
    createCollection: (create: string, rest?: Document) => run({ create, ...rest }),
    createView: (create: string, viewOn: string, pipeline: unknown) => run({ create, viewOn, pipeline }),
    dropDatabase: () => run({ dropDatabase: 1 }),
    // A script has all privileges anyway.
    auth: () => ({ ok: 1 }),
    createUser: ({ user, ...rest }: Document) => run({ createUser: user, ...rest }),
    updateUser: (updateUser: string, rest: Document) => run({ updateUser, ...rest }),
    dropUser: (dropUser: string) => run({ dropUser }),
    getUser: (usersInfo: string) => asList(run({ usersInfo })["users"])[0] ?? null,
    getUsers: () => run({ usersInfo: 1 }),
    createRole: ({ role, ...rest }: Document) => run({ createRole: role, ...rest }),
    grantRolesToUser: (grantRolesToUser: string, roles: unknown) => run({ grantRolesToUser, roles }),
  };
  return withMembers(methods, "db", getCollection);
}

/** Any other property is a collection, as in `db.fs.files`. A call of it is a method that this shell lacks. */
function withMembers(methods: object, path: string, getMember: (name: string) => object): object {
  const refuse = (): never => {
    throw new Error(`${path}() is not among the methods of mongosh that Faultline has. Use db.runCommand instead`);
  };
  return new Proxy(refuse, {
    get: (_, key): unknown =>
      Object.hasOwn(methods, key) ? Reflect.get(methods, key) : typeof key === "string" ? getMember(key) : undefined,
  });
}
