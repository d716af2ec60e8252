// One exported name on a page of the API: its signature, its doc comment and its members.
import { ReflectionKind } from "typedoc";

/** A longer type is left out, as those that zod infers are. An editor shows it better. */
const TYPE_LENGTH_MAX = 480;

/** Shorter members are repeated, since a link to them would save the reader nothing. */
const SHARED_LENGTH_MIN = 180;

/**
 * @param links  The address of each described declaration.
 * @param owners  See {@link findOwners}.
 * @returns Blocks of Markdown.
 */
export function formatDeclaration(name, declaration, { links, owners }) {
  const { signatures = [], comment = signatures.find((one) => one.comment !== undefined)?.comment } = declaration;
  const blocks = [
    ...formatHeads(name, declaration)
      .filter((head) => head !== `interface ${name}` && head !== `type ${name}`)
      .map(code),
    formatParts(comment?.summary, links),
    ...listNotes(comment, signatures[0], links),
    formatMembers(declaration, links, owners).join("\n"),
  ];
  return blocks.filter((block) => block !== "");
}

/**
 * The interface that describes each member, by that member's text. Several declarations have the same text if they
 * implement one interface, or extend a base that is not exported. One that declares the member itself is preferred.
 */
export function findOwners(links) {
  const members = [...links.keys()]
    .filter((declaration) => declaration.kindOf(ReflectionKind.Interface))
    .flatMap((declaration) => describeMembers(declaration, links))
    .filter(({ text }) => text.includes("`: "));
  const { own = [], inherited = [] } = Object.groupBy(members, ({ member }) =>
    member.inheritedFrom === undefined ? "own" : "inherited",
  );
  const owners = new Map();
  for (const { member, text } of [...own, ...inherited]) owners.getOrInsert(text, member.parent);
  return owners;
}

function describeMembers(declaration, links) {
  return listMembers(declaration).map((member) => ({ member, text: formatMember(member, links).join("\n") }));
}

/** Its own members, and then the names of those that another declaration describes. */
function formatMembers(declaration, links, owners) {
  const members = describeMembers(declaration, links);
  const shared = [...Map.groupBy(members, ({ text }) => owners.get(text) ?? declaration)].filter(
    ([owner, those]) => owner !== declaration && those.map(({ text }) => text).join("").length >= SHARED_LENGTH_MIN,
  );
  return [
    ...members.filter((one) => !shared.some(([, those]) => those.includes(one))).map(({ text }) => text),
    ...shared.map(([owner, those]) => {
      const names = those.map(({ member }) => code(labelOf(member))).join(", ");
      return `- ${names}: as in [${code(owner.name)}](${links.get(owner)}).`;
    }),
  ];
}

function formatHeads(name, declaration) {
  const { signatures, type, typeParameters, extendedTypes = [] } = declaration;
  const generic = `${name}${formatTypeParameters(typeParameters)}`;
  const base = extendedTypes.length === 0 ? "" : ` extends ${extendedTypes.map(formatType).join(", ")}`;
  switch (declaration.kind) {
    case ReflectionKind.Function:
      return signatures.map((signature) => formatSignature(name, signature));
    case ReflectionKind.Class:
      return [`class ${generic}${base}`];
    case ReflectionKind.Interface:
      return [`interface ${generic}${base}`, ...(signatures ?? []).map((one) => formatSignature("", one))];
    case ReflectionKind.TypeAlias:
      return [type === undefined ? `type ${generic}` : `type ${generic} = ${formatType(type)}`];
    case ReflectionKind.Variable:
      return [`const ${name}: ${hasMethods(type) ? "object" : formatType(type)}`];
    default:
      return [`namespace ${name}`];
  }
}

/** Members that come from a base are described there, unless that base is not exported. So is the `className` of each error. */
function listMembers({ type, children = hasMethods(type) ? type.declaration.children : [] }) {
  return children.filter(
    ({ inheritedFrom, overwrites, flags }) =>
      (inheritedFrom ?? (flags.isStatic ? overwrites : undefined))?.reflection === undefined,
  );
}

/** TypeDoc writes the methods of an inferred object type as `any`, so they are listed as members. */
function hasMethods(type) {
  return type?.declaration?.children?.some(({ signatures }) => signatures !== undefined) === true;
}

function labelOf({ name, flags }) {
  return `${flags.isStatic ? "static " : ""}${name}${flags.isOptional ? "?" : ""}`;
}

function formatMember(member, links) {
  const { getSignature, signatures } = member;
  const label = labelOf(member);
  const toItem = (head, signature) => {
    const comment = signature?.comment ?? member.comment;
    const text = [formatParts(comment?.summary, links), ...listNotes(comment, signature, links)].join(" ");
    const line = text.replace(/\s+/g, " ").trim();
    return line === "" ? `- ${code(head)}` : `- ${code(head)}: ${line}`;
  };
  if (member.kindOf(ReflectionKind.Constructor))
    return signatures.map((one) => toItem(`new ${member.parent.name}(${formatParameters(one)})`, one));
  if (signatures !== undefined) return signatures.map((one) => toItem(formatSignature(label, one), one));
  const type = getSignature?.type ?? member.type;
  return [toItem(type === undefined ? label : `${label}: ${formatType(type)}`, getSignature)];
}

const TAG_WORDS = { "@remarks": "", "@returns": "Returns: ", "@throws": "Throws: ", "@deprecated": "Deprecated: " };

/** The comments of the parameters, and the tags that a user needs. */
function listNotes(comment, signature, links) {
  const parameters = (signature?.parameters ?? []).filter((parameter) => parameter.comment?.summary.length > 0);
  const tags = (comment?.blockTags ?? []).filter(({ tag }) => Object.hasOwn(TAG_WORDS, tag));
  return [
    ...parameters.map((parameter) => `${code(nameOf(parameter))}: ${formatParts(parameter.comment.summary, links)}`),
    ...tags.map(({ tag, typeAnnotation, content }) =>
      `${TAG_WORDS[tag]}${typeAnnotation === undefined ? "" : `${code(typeAnnotation.slice(1, -1))} `}${formatParts(content, links)}`.trim(),
    ),
  ];
}

function formatParts(parts = [], links) {
  const texts = parts.map(({ kind, text, target }) => {
    if (kind === "text") return text.replace(/(?<=\d)_(?=\d)/g, ",").replaceAll("<", "&lt;");
    if (kind !== "inline-tag") return text;
    return links.has(target) ? `[${code(text)}](${links.get(target)})` : code(text);
  });
  return texts.join("").trim();
}

function formatSignature(name, signature) {
  const { typeParameters, type } = signature;
  return `${name}${formatTypeParameters(typeParameters)}(${formatParameters(signature)}): ${formatType(type)}`;
}

function formatParameters({ parameters = [] }) {
  const texts = parameters.map((parameter) => {
    const { flags, defaultValue, type } = parameter;
    const isOptional = flags.isOptional || defaultValue !== undefined;
    return `${flags.isRest ? "..." : ""}${nameOf(parameter)}${isOptional ? "?" : ""}: ${formatType(type)}`;
  });
  return texts.join(", ");
}

/** A destructured parameter has no name. */
function nameOf({ name, type }) {
  if (name !== "__namedParameters") return name;
  const lastWord = /^\w*?([A-Z][a-z]+)$/.exec(type.name ?? "")?.[1];
  return lastWord?.toLowerCase() ?? "options";
}

function formatTypeParameters(parameters = []) {
  return parameters.length === 0 ? "" : `<${parameters.map(({ name }) => name).join(", ")}>`;
}

function formatType(type) {
  const text = String(type)
    .replace(/\/\*[^]*?\*\/|^\s*\/\/.*|\breadonly (?=\w+\??:)/gm, "")
    .replace(/\s+/g, " ")
    .replace(/^ ?\| |[;,](?= [})>])/g, "")
    .replace(/(?<=[(<]) | (?=[)>])/g, "");
  if (text.length <= TYPE_LENGTH_MAX) return text;
  return type.type === "reference" ? `${type.name}<…>` : "…";
}

function code(text) {
  return text.includes("`") ? `\`\` ${text} \`\`` : `\`${text}\``;
}
