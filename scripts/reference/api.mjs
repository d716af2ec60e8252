// The exports of each entry point, with their doc comments, and the index of them in docs/reference/api.md.
import { join, relative } from "node:path";
import ts from "typescript";
import { findPurpose, listEntryPoints } from "./entry-points.mjs";

/** A built-in fault has no doc comment, because faults.md describes it. */
const FAULT_TYPE = /^(DefinedFault|Demote|Stalls|Terminate)\b/;

export function readApi(root) {
  const entries = listEntryPoints(root);
  const { options } = ts.parseJsonConfigFileContent(
    ts.readConfigFile(join(root, "tsconfig.json"), ts.sys.readFile).config,
    { ...ts.sys, readDirectory: () => [] },
    root,
  );
  const files = entries.map(({ source }) => join(root, source));
  const program = ts.createProgram(files, options);
  const checker = program.getTypeChecker();
  const readComment = (symbol) => ts.displayPartsToString(symbol.getDocumentationComment(checker));
  const describe = (exported) => {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    // The comment of `export * as name` is on that statement.
    const [declaration] = exported.declarations;
    const comment = ts.isNamespaceExport(declaration)
      ? (ts.getTextOfJSDocComment(declaration.parent.jsDoc?.at(-1).comment) ?? "")
      : readComment(symbol);
    const isVariable = (symbol.flags & ts.SymbolFlags.Variable) !== 0;
    return {
      name: exported.name,
      file: relative(root, symbol.declarations[0].getSourceFile().fileName).replaceAll("\\", "/"),
      comment,
      isValue: (symbol.flags & ts.SymbolFlags.Value) !== 0,
      isFault: isVariable && comment === "" && FAULT_TYPE.test(checker.typeToString(checker.getTypeOfSymbol(symbol))),
      isInternal: isInternal(symbol),
      listMembers: () =>
        listProperties(checker.getDeclaredTypeOfSymbol(symbol)).map((member) => ({
          name: member.name,
          comment: readComment(member),
        })),
    };
  };
  return entries.map(({ name }, i) => ({
    name,
    exports: checker
      .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(files[i])))
      .map(describe)
      .filter((exported) => !exported.isInternal)
      .toSorted((a, b) => (a.name.toLowerCase() + a.name < b.name.toLowerCase() + b.name ? -1 : 1)),
  }));
}

function isInternal(symbol) {
  return symbol.getJsDocTags().some(({ name }) => name === "internal");
}

/** The public properties of a type, or of any member of a union. */
function listProperties(type) {
  const all = (type.isUnion() ? type.types : [type]).flatMap((variant) => variant.getProperties());
  return [...new Map(all.map((property) => [property.name, property])).values()].filter((one) => !isInternal(one));
}

/** A section for each entry point. A name that several of them export is linked once: a port under `faultline/components`. */
export function formatApi(api) {
  const identify = ({ file, name }) => `${file} ${name}`;
  const isComponent = ({ name }) => name.startsWith("faultline/components/");
  const isAggregate = ({ name }) => name === "faultline/components";
  const homes = new Map();
  for (const entry of api.filter(isComponent))
    for (const exported of entry.exports)
      if (exported.file.startsWith("src/components/")) homes.getOrInsert(identify(exported), entry);
  for (const entry of [...api.filter(isAggregate), ...api])
    for (const exported of entry.exports) homes.getOrInsert(identify(exported), entry);
  return api.flatMap((entry) => {
    const { true: own = [], false: others = [] } = Object.groupBy(
      entry.exports,
      (exported) => homes.get(identify(exported)) === entry,
    );
    const link = ({ name, file }) => `[\`${name}\`](../../${file})`;
    const plain = ({ name }) => `\`${name}\``;
    const lists = [
      ["Values", own.filter(({ isValue, isFault }) => isValue && !isFault).map(link)],
      ["[Faults](faults.md)", own.filter(({ isFault }) => isFault).map(plain)],
      ["Types", own.filter(({ isValue }) => !isValue).map(link)],
      [
        "Also exported",
        others.filter((one) => !(isAggregate(entry) && isComponent(homes.get(identify(one))))).map(plain),
      ],
    ];
    return [
      `## \`${entry.name}\``,
      findPurpose(entry.name),
      ...lists.filter(([, names]) => names.length > 0).map(([title, names]) => `${title}: ${names.join(", ")}.`),
    ];
  });
}
