// The pages of docs/reference/api. TypeDoc reads the entry points and their doc comments, and this file lays its model out.
// TypeDoc's Markdown plugin writes a megabyte for the same names, for which the package has no room.
import { join } from "node:path";
import { Application, Converter, ReflectionKind, TSConfigReader, UnknownType } from "typedoc";
import { findOwners, formatDeclaration } from "./api-declaration.mjs";
import { findPurpose, listEntryPoints, PURPOSES } from "./entry-points.mjs";

const SECTIONS = ["Functions", "Classes", "Constants", "Faults", "Namespaces", "Types"];

const INTRODUCTIONS = {
  Faults:
    "Each function takes the fields of one [kind of fault](../faults.md), and returns them with that `kind`, which is its own name in kebab-case. [`at`](#at) gives the fault its start.",
};

function findSection(declaration) {
  if (isFault(declaration)) return "Faults";
  if (declaration.kindOf(ReflectionKind.Variable))
    return declaration.type.declaration?.signatures ? "Functions" : "Constants";
  if (declaration.kindOf(ReflectionKind.Function)) return "Functions";
  if (declaration.kindOf(ReflectionKind.Class)) return "Classes";
  return declaration.kindOf(ReflectionKind.Namespace) ? "Namespaces" : "Types";
}

/** A built-in fault has no doc comment, because its definition describes it. */
function isFault(declaration) {
  return (
    declaration.kindOf(ReflectionKind.Variable) &&
    declaration.comment === undefined &&
    /^(DefinedFault|Demote|Stalls|Terminate)$/.test(declaration.type.name)
  );
}

function formatFault(name, faultKinds) {
  const written = name.replace(/[A-Z]/g, "-$&").toLowerCase();
  const { family, about } = faultKinds.find((one) => one.kind === written);
  return [
    `\`${name}(fields)\``,
    `${about.split(/(?<=\.) /)[0].replaceAll("](", "](../")} [Fields](../faults.md#${family})`,
  ];
}

/** The page of each entry point as text, by path. */
export async function apiPages(root, faultKinds) {
  const entries = await readEntries(root);
  const all = new Set(entries.flatMap(({ exported }) => exported.map(({ declaration }) => declaration)));
  const homes = new Map([...all].map((declaration) => [declaration, chooseHome(declaration, entries)]));
  const sectionsOf = (entry) => listSections(entry, homes);
  const links = new Map(entries.flatMap((entry) => listLinks(entry, sectionsOf(entry))));
  const owners = findOwners(links);
  return Object.fromEntries(
    entries.map((entry) => [
      `docs/reference/api/${entry.page}`,
      formatPage(entry, sectionsOf(entry), { links, owners, faultKinds }),
    ]),
  );
}

async function readEntries(root) {
  const entries = listEntryPoints(root);
  const options = {
    entryPoints: entries.map(({ source }) => join(root, source).replaceAll("\\", "/")),
    tsconfig: join(root, "scripts/reference/tsconfig.json"),
    skipErrorChecking: true,
    disableSources: true,
    excludeExternals: true,
    excludeInternal: true,
    excludeProtected: true,
    preservedTypeAnnotationTags: ["@throws"],
    readme: "none",
    sort: ["source-order"],
    sortEntryPoints: false,
    logLevel: "Error",
  };
  const application = await Application.bootstrap(options, [new TSConfigReader()]);
  keepWrittenTypes(application.converter);
  const project = await application.convert();
  if (project === undefined) throw new Error("TypeDoc could not read the entry points.");
  return entries.map((entry, i) => ({
    ...entry,
    exported: project.children[i].children
      .map((child) => ({ name: child.name, declaration: child.getTargetReflectionDeep?.() ?? child }))
      .sort(byName),
  }));
}

/** Shows each type as the source writes it. TypeDoc would expand aliases, such as `Duration` or those that zod infers. */
function keepWrittenTypes(converter) {
  const written = new Map();
  const note = (reflection, node) => {
    if (reflection !== undefined && node?.type !== undefined) written.set(reflection, node.type.getText());
  };
  converter.on(Converter.EVENT_CREATE_SIGNATURE, (_, signature, node) => {
    note(signature, node);
    node?.parameters?.forEach((parameter, i) => note(signature.parameters?.[i], parameter));
  });
  converter.on(Converter.EVENT_CREATE_DECLARATION, (context, reflection) => {
    if (reflection.kindOf(ReflectionKind.Property | ReflectionKind.TypeAlias))
      note(reflection, context.getSymbolFromReflection(reflection)?.declarations?.[0]);
  });
  converter.on(Converter.EVENT_RESOLVE_END, () => {
    for (const [reflection, text] of written)
      if (reflection.type !== undefined) reflection.type = new UnknownType(text);
  });
}

function byName({ name: one }, { name: other }) {
  const [a, b] = [one, other].map((name) => `${name.toLowerCase()} ${name}`);
  return a < b ? -1 : 1;
}

/** A name of one component stands on that component's page. */
function chooseHome(declaration, entries) {
  const exporting = entries.filter(({ exported }) => exported.some((one) => one.declaration === declaration));
  const components = exporting.filter(({ name }) => name.startsWith("faultline/components/"));
  if (components.length === 1) return components[0];
  return Object.keys(PURPOSES).flatMap((name) => exporting.filter((entry) => entry.name === name))[0];
}

/** The names that a page describes, by kind. A second name of the same thing is only listed. */
function listSections(entry, homes) {
  const own = entry.exported.filter(
    ({ name, declaration }) =>
      homes.get(declaration) === entry &&
      (name === declaration.name ||
        !entry.exported.some((one) => one.declaration === declaration && one.name === declaration.name)),
  );
  return SECTIONS.map((title) => ({
    title,
    exported: own.filter(({ declaration }) => findSection(declaration) === title),
  })).filter(({ exported }) => exported.length > 0);
}

/** The address of each declaration of a page. GitHub numbers the headings that differ only in letter case. */
function listLinks({ page }, sections) {
  const counts = new Map();
  return sections
    .flatMap(({ exported }) => exported)
    .map(({ name, declaration }) => {
      const anchor = name.toLowerCase();
      const earlier = counts.get(anchor) ?? 0;
      counts.set(anchor, earlier + 1);
      return [declaration, `${page}#${anchor}${earlier === 0 ? "" : `-${earlier}`}`];
    });
}

function formatPage(entry, sections, { links, owners, faultKinds }) {
  const described = sections.flatMap(({ exported }) => exported);
  const others = entry.exported.filter((one) => !described.includes(one));
  const toLink = ({ name, declaration }) => `[\`${name}\`](${links.get(declaration)})`;
  const formatExport = ({ name, declaration }) =>
    isFault(declaration) ? formatFault(name, faultKinds) : formatDeclaration(name, declaration, { links, owners });
  const blocks = [
    `# \`${entry.name}\``,
    "<!-- Generated from the doc comments in src. Change those, and run npm run docs. -->",
    `${findPurpose(entry.name)} [All entry points](../api.md)`,
    ...sections.flatMap(({ title, exported }) => [
      `## ${title}`,
      ...(title in INTRODUCTIONS ? [INTRODUCTIONS[title]] : []),
      ...exported.flatMap((one) => [`### \`${one.name}\``, ...formatExport(one)]),
    ]),
    ...(others.length === 0 ? [] : ["## Also exported", others.map(toLink).join(", ")]),
  ];
  return `${blocks.join("\n\n").replaceAll(`](${entry.page}#`, "](#")}\n`;
}
