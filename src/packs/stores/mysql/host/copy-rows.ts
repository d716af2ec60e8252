// Reads the rows in the files of a copy, and writes a file with some of them.
import type { Plain } from "../../../../data/plain.ts";
import type { CopiedRow, ParsedCopy } from "../../../../hosts/store-copy.ts";
import { quoteText } from "../protocol/dialect.ts";

/** Each file begins with two lines that choose its database and its settings. */
const HEAD = /^USE .*\n.*\n/;
const TABLE = /^CREATE TABLE ((?:`[^`]*`)+)/;
const INSERT = /^INSERT INTO (?:`[^`]*`)+ \((.*)\) VALUES\n/m;
const NAME = /(?:`[^`]*`)+/g;
/** A copy doubles quotes and backslashes, so no backslash hides a quote. */
const NAME_OR_VALUE = /(?:`[^`]*`)+|X?(?:'[^']*')+|NULL/g;
const FOREIGN_KEY = /FOREIGN KEY \((.*?)\) REFERENCES (\S+) \((.*?)\)/g;
const ROWS_PER_INSERT = 500;

interface CopyFile {
  readonly head: string;
  readonly definition: string;
  /** Between backticks. */
  readonly table: string;
  /** The first line of each INSERT. */
  readonly statement: string;
  readonly columns: readonly string[];
  readonly literals: readonly string[];
}

export function parseCopy(texts: readonly string[]): ParsedCopy {
  const files = texts.map(parseFile);
  const formatFile = ({ head, definition, statement, columns }: CopyFile, i: number, rows: readonly CopiedRow[]) => {
    const tuples = rows
      .filter(({ group }) => group === i)
      .map(({ values }) => `(${columns.map((name) => formatValue(values[name])).join(", ")})`);
    let text = (head === files[i - 1]?.head ? "" : head) + definition;
    for (let at = 0; at < tuples.length; at += ROWS_PER_INSERT)
      text += `${statement}${tuples.slice(at, at + ROWS_PER_INSERT).join(",\n")};\n`;
    return text;
  };
  return {
    rows: files.flatMap(listRows),
    format: (rows) => files.map((file, i) => formatFile(file, i, rows)).join(""),
    referenceCheck: files.flatMap(listReferenceChecks).join(""),
  };
}

function parseFile(text: string): CopyFile {
  const [head = ""] = HEAD.exec(text) ?? [];
  const body = text.slice(head.length);
  const [, table = ""] = TABLE.exec(body) ?? [];
  const insert = table === "" ? null : INSERT.exec(body);
  const end = insert?.index ?? body.length;
  return {
    head,
    definition: body.slice(0, end),
    table,
    statement: insert?.[0] ?? "",
    columns: (insert?.[1]?.match(NAME) ?? []).map((name) => name.slice(1, -1)),
    literals: (body.slice(end).match(NAME_OR_VALUE) ?? []).filter((word) => !word.startsWith("`")),
  };
}

function listRows({ table, columns, literals }: CopyFile, group: number): CopiedRow[] {
  const rows: CopiedRow[] = [];
  for (let at = 0; at < literals.length; at += columns.length) {
    const values = Object.fromEntries(columns.map((name, i) => [name, parseValue(literals[at + i] ?? "NULL")]));
    rows.push({ table: table.slice(1, -1), group, values });
  }
  return rows;
}

/** Bytes become a list with their hexadecimal text. */
function parseValue(literal: string): Plain {
  if (literal === "NULL") return null;
  return literal.startsWith("X") ? [literal.slice(2, -1)] : literal.slice(1, -1).replace(/(['\\])\1/g, "$1");
}

function formatValue(value: Plain | undefined): string {
  if (typeof value === "string") return quoteText(value);
  return Array.isArray(value) ? `X'${String(value[0])}'` : "NULL";
}

/** A subquery that returns a second row is an error. */
function listReferenceChecks({ head, table, definition }: CopyFile): string[] {
  return [...definition.matchAll(FOREIGN_KEY)].map(([, own = "", parent = "", keys = ""]) => {
    const isOrphan = `CONCAT(${own}) IS NOT NULL AND (${own}) NOT IN (SELECT ${keys} FROM ${parent})`;
    return `${head}SELECT (SELECT 1 UNION ALL SELECT 2 FROM ${table} WHERE ${isOrphan});\n`;
  });
}
