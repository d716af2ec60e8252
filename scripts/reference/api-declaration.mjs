// One exported name on a page of the API: its signature, its doc comment and its members.
import { ReflectionKind } from "typedoc";

/** A longer type is left out, as those that zod infers are. An editor shows it better. */
const TYPE_LENGTH_MAX = 480;

/** @param links  The address of each described declaration. @returns Blocks of Markdown. */
export function formatDeclaration(name, declaration, links) {
  const { signatures = [], comment = signatures.find((one) => one.comment !== undefined)?.comment } = declaration;
  const members = listMembers(declaration).flatMap((member) => formatMember(member, links));
  const blocks = [
    ...formatHeads(name, declaration).map(code),
    formatParts(comment?.summary, links),
    ...listNotes(comment, signatures[0], links),
    members.join("\n"),
  ];
  return blocks.filter((block) => block !== "");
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

function formatMember(member, links) {
  const { name, flags, getSignature, signatures } = member;
  const label = `${flags.isStatic ? "static " : ""}${name}${flags.isOptional ? "?" : ""}`;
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
