import { warnOnce } from "../../../ports/defaults/warn.ts";
import { FaultlineError } from "../../../ports/errors.ts";
import { OptionChecks } from "../../../ports/option-checks.ts";
import type { Query } from "./sql-client.ts";
import { findSqlState } from "./sql-errors.ts";
import {
  addSchema,
  createTable,
  findScope,
  findTables,
  formatDefinition,
  hasCommitted,
  parseScope,
  removeSchema,
  waitForCreator,
  type FoundTable,
  type Lookup,
  type Session,
  type TableSpec,
} from "./table-catalog.ts";
import { addMarker, hasMarker, listPathEntries, listSchemasAhead, type MarkerResult } from "./table-markers.ts";

/** An identifier of PostgreSQL that needs no quotes, perhaps with its schema. */
const TABLE_NAME = /^(?:[a-z_][a-z0-9_]{0,62}\.)?[a-z_][a-z0-9_]{0,62}$/;
/** undefined_table and invalid_schema_name. */
const MISSING = ["42P01", "3F000"];

/** A call starts again when its table has changed. Behind a function, that can happen with each connection of the pool. */
const TRIES_MAX = 100;

const WITHOUT_BLOCKS: MarkerResult = { type: "omitted", reason: "its role may not use the language plpgsql" };

/** The table of the sessions of one scope. All names have their schema. */
export interface Placement {
  readonly scope: string;
  readonly table: string;
  /** True if the database has several tables, and the session's path leads to this one. */
  readonly followsPath: boolean;
  /** The tables that such sessions used earlier, the latest first. A key that has no row in `table` continues from its row there. */
  readonly formerTables: readonly string[];
  /** True if a table in another schema of the path would replace this one. */
  readonly canMove: boolean;
  /** Those of these schemas whose marker may still be missing. */
  readonly unmarked: Set<string>;
  /** True if every session with the same destination has this table too, and no former one. */
  readonly servesAnyPath: boolean;
  /** What the choice was made from. */
  readonly lookup: Lookup;
  readonly found: FoundTable;
}

type Choice = Pick<Placement, "found" | "servesAnyPath"> & { readonly formers: readonly FoundTable[] };

/**
 * Chooses the table that a component's statements name, for each connection. A second table, or a new one, would start the tokens
 * again, so:
 *
 * - A table on the session's `search_path` is used, also one that appears later. Its keys then continue from the former table.
 * - Otherwise the database's only table of this name is used, and we warn.
 * - Otherwise a table is created, unless this client has used one that is gone.
 */
export class SqlTable {
  /** As the user gave it. */
  readonly name: string;
  readonly #spec: TableSpec;
  /** By scope. It has no table that a rollback could remove. */
  readonly #placements = new Map<string, Placement>();
  /** For each database, and each role and path in it, the tables that this client has used, the latest first. */
  readonly #used = new Map<string, Map<string, readonly FoundTable[]>>();
  #latest: Placement | undefined;

  constructor(name: string, spec: Omit<TableSpec, "name">) {
    if (typeof name !== "string" || !TABLE_NAME.test(name))
      throw new OptionChecks(spec.component).invalid("table", "a name of lower-case letters, digits and _", name);
    this.name = name;
    this.#spec = { ...spec, name };
  }

  /** The statement that creates it. */
  get definition(): string {
    return formatDefinition(this.#spec);
  }

  /** The table that was chosen last, with its schema; `undefined` while none has been found. */
  get resolvedName(): string | undefined {
    return this.#latest?.table;
  }

  /**
   * Runs statements on the session's table. If another table has replaced it by the time they end, it runs them again on that one,
   * whose clients may have missed their result.
   */
  async use<Value>(query: Query, work: (placement: Placement) => Promise<Value>): Promise<Value> {
    let placement = await this.#locate(query);
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      const used = placement;
      const value = await work(used).catch((error: unknown) => {
        this.forgetIfMissing(used, error);
        throw error;
      });
      if (!used.canMove) return value;
      await this.mark(query, used);
      placement = await this.#locate(query);
      if (placement.table === used.table) return value;
    }
    throw this.createUnsteadyError();
  }

  /** Leaves the markers by which the clients of a later table find this one, or warns that it cannot. */
  async mark(query: Query, { table, unmarked, lookup }: Placement): Promise<void> {
    for (const schemaName of unmarked) {
      const result = lookup.mayRunBlocks ? await addMarker(query, this.#spec, { table, schemaName }) : WITHOUT_BLOCKS;
      if (result.type !== "pending") unmarked.delete(schemaName);
      if (result.type === "omitted") this.#warnOfOmitted(table, result.reason);
    }
  }

  /** The placement of another scope with the destination of one that `servesAnyPath`. It needs no lookup of its own. */
  share({ lookup, found }: Placement, scope: string): Placement {
    const choice = { found, formers: [], servesAnyPath: true };
    return this.#placements.get(scope) ?? this.#place({ ...lookup, ...parseScope(scope) }, choice);
  }

  findKnown(scope: string): Placement | undefined {
    return this.#placements.get(scope);
  }

  /** @returns True if the error says that a table of the placement does not exist. */
  forgetIfMissing({ scope }: Placement, error: unknown): boolean {
    const isMissing = MISSING.includes(findSqlState(error) ?? "");
    if (isMissing) this.#placements.delete(scope);
    return isMissing;
  }

  /**
   * Chooses the session's table. It looks before it creates, so a role without that right can use a table from a migration.
   *
   * @throws {FaultlineError} `POSTGRES_ERROR` for a table that was dropped.
   */
  async resolve(query: Query): Promise<Placement> {
    let lookup = await findTables(query, this.#spec);
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      const table = this.#choose(lookup);
      const lost = await this.#findLost(query, lookup, table);
      if (table !== undefined && lost === undefined)
        return this.#place(lookup, await this.#findFormers(query, lookup, table));
      if (lost !== undefined && tries > 0) throw this.#createDroppedError(lost.schema);
      // A concurrent call may have committed that table only after our lookup.
      if (lost !== undefined) await waitForCreator(query, this.#spec);
      else await createTable(query, this.#spec, lookup);
      lookup = await findTables(query, this.#spec);
    }
    throw this.createUnsteadyError();
  }

  createUnsteadyError(): FaultlineError {
    const message =
      `the statements of one call of ${this.#spec.component} kept reaching connections with different tables ${this.name}. ` +
      "Give the option table with its schema.";
    return new FaultlineError("POSTGRES_ERROR", message, { table: this.name });
  }

  async #locate(query: Query): Promise<Placement> {
    if (this.#placements.size === 0) return await this.resolve(query);
    // A name with a schema means the same table on every connection to one database.
    const isFixed = this.name !== removeSchema(this.name) && this.#used.size === 1;
    const scope = isFixed && this.#latest !== undefined ? this.#latest.scope : await findScope(query, this.#spec);
    return this.#placements.get(scope) ?? (await this.resolve(query));
  }

  #choose(lookup: Lookup): FoundTable | undefined {
    const { tables } = lookup;
    const [own] = listOnPath(lookup);
    if (own !== undefined) return own;
    if (tables.length === 1) return tables[0];
    const [current] = this.#listUsed(lookup);
    return tables.find(({ schema }) => schema === current?.schema);
  }

  /** A table of this client that is gone, so that its numbers would start over in `chosen` or in a new table. */
  async #findLost(query: Query, lookup: Lookup, chosen: FoundTable | undefined): Promise<FoundTable | undefined> {
    const isEmpty = lookup.tables.length === 0;
    const histories = isEmpty ? [...(this.#used.get(lookup.database)?.values() ?? [])] : [this.#listUsed(lookup)];
    for (const [used] of histories) {
      if (used === undefined || lookup.tables.some(({ schema, oid }) => schema === used.schema || oid === used.oid))
        continue;
      if (chosen !== undefined && isPreferred(lookup, { table: chosen, to: used })) continue;
      // A guard creates its table in the user's transaction, which may have been rolled back.
      if (used.creator === null || (await hasCommitted(query, used.creator, this.#spec))) return used;
    }
    return undefined;
  }

  #place(lookup: Lookup, { found: table, formers, servesAnyPath }: Choice): Placement {
    const hasSchema = this.name !== removeSchema(this.name);
    const isOnPath = lookup.path.includes(table.schemaName);
    const schemasAhead = hasSchema ? [] : listSchemasAhead(lookup, table);
    const placement: Placement = {
      scope: lookup.scope,
      table: addSchema(table.schema, this.name),
      followsPath: isOnPath && lookup.tables.length > 1,
      formerTables: formers.map(({ schema }) => addSchema(schema, this.name)),
      canMove: !hasSchema && (!isOnPath || schemasAhead.length > 0),
      unmarked: new Set(schemasAhead),
      servesAnyPath: servesAnyPath && !hasSchema,
      lookup,
      found: table,
    };
    const ofDatabase = this.#used.get(lookup.database) ?? new Map<string, readonly FoundTable[]>();
    this.#used.set(lookup.database, ofDatabase.set(nameSessions(lookup), [table, ...formers]));
    if (table.creator === null) this.#placements.set(placement.scope, placement);
    this.#latest = placement;
    if (!hasSchema && !isOnPath) this.#warnOfForeign(placement.table);
    if (placement.followsPath) this.#warnOfSeveral(lookup.tables);
    return placement;
  }

  /** A former table is further back on the path, or it was once the only one, and is then the oldest. */
  async #findFormers(query: Query, lookup: Lookup, table: FoundTable): Promise<Choice> {
    if (!lookup.path.includes(table.schemaName)) return { found: table, formers: [], servesAnyPath: false };
    const used = this.#listUsed(lookup).map(({ schema }) => schema);
    const remembered = lookup.tables.filter(({ schema }) => used.includes(schema));
    const formers: FoundTable[] = [];
    const candidates = new Set([...listOnPath(lookup), ...remembered, ...lookup.tables.slice(0, 1)]);
    for (const other of candidates) {
      if (other === table) continue;
      if (remembered.includes(other) || (await hasMarker(query, this.#spec, { of: table, within: other })))
        formers.push(other);
    }
    // On another path, any older table could be a former one.
    const everUsed = [...(this.#used.get(lookup.database)?.values() ?? [])].flat();
    const isRuledOut = (older: FoundTable): boolean =>
      candidates.has(older) && older.isReadable && !everUsed.some(({ schema }) => schema === older.schema);
    const olderTables = lookup.tables.slice(0, lookup.tables.indexOf(table));
    return { found: table, formers, servesAnyPath: formers.length === 0 && olderTables.every(isRuledOut) };
  }

  #listUsed(lookup: Lookup): readonly FoundTable[] {
    return this.#used.get(lookup.database)?.get(nameSessions(lookup)) ?? [];
  }

  #warnOfForeign(table: string): void {
    const message =
      `${this.#spec.component} uses the table ${table}, which is the only one of that name, but is not on the search_path ` +
      "of its connection. Give the option table with a schema: this one to share the table, or another to keep the clients apart.";
    warnOnce(new Error(message));
  }

  #warnOfOmitted(table: string, reason: string): void {
    const message =
      `${this.#spec.component} leaves no marker in ${table}: ${reason}. ` +
      "If a schema on its search_path is to get a table of that name, stop the clients and copy the rows when you create it. " +
      "Otherwise give the option table with its schema.";
    warnOnce(new Error(message));
  }

  #warnOfSeveral(tables: readonly FoundTable[]): void {
    const [first, second] = tables.map(({ schema }) => schema);
    const message =
      `${this.#spec.component} found a table ${this.name} in several schemas, such as ${first} and ${second}. ` +
      "Each connection uses the one on its search_path, and clients of different tables do not see each other. " +
      "Give the option table with its schema.";
    warnOnce(new Error(message));
  }

  #createDroppedError(schema: string): FaultlineError {
    const table = addSchema(schema, this.name);
    const message =
      `the table ${table} is gone. ${this.#spec.component} does not create it again, because its numbers would start over. ` +
      "Restore it with its rows, and tell your migration tool to keep it.";
    return new FaultlineError("POSTGRES_ERROR", message, { table });
  }
}

function listOnPath({ path, tables }: Lookup): FoundTable[] {
  return path.flatMap((name) => tables.filter(({ schemaName }) => schemaName === name));
}

/** True if the session would use `table` even if the other one still existed. */
function isPreferred(lookup: Lookup, { table, to }: { readonly table: FoundTable; readonly to: FoundTable }): boolean {
  const first = listPathEntries(lookup).find((entry) => entry === table.schemaName || entry === to.schemaName);
  return first === table.schemaName;
}

/** Unlike a scope, this stays the same when a table appears. */
function nameSessions({ role, setting }: Session): string {
  return JSON.stringify([role, setting]);
}
