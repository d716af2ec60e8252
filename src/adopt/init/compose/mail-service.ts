import type { NodeDraft } from "../stack-draft.ts";
import type { Service } from "../../../lab/scenario/compose/compose-file.ts";
import type { ContainerImage } from "./dockerfile.ts";

const MAIL_CATCHER = /^(mailhog|mailpit|maildev|mailcatcher|smtp4dev)$/;
/** The SMTP ports of these images, on which the stub listens too. */
const USUAL_PORTS = [25, 1_025];
/** The variables that move the SMTP port of MailHog, Mailpit, MailDev and smtp4dev. */
const PORT_VARIABLE = /^(M[HP]_SMTP_BIND_ADDR|MAILDEV_SMTP_PORT|ServerOptions__Port)$/i;
const PORT_FLAG = /(?:^|\s)(?:-s|--smtp|--smtp-?port|--?smtp-bind-addr)[ =](?:\S*:)?(\d+)(?:\s|$)/;
/** MailDev offers a login only if a flag or a variable gives it a user. */
const LOGIN_SETTING = /incoming[-_]user/i;

/** True for the image of a mail catcher, and for one that installs it and starts it by its name. */
export function isMailCatcher(product: string, { entrypoint = [], command = [] }: ContainerImage): boolean {
  const [program = ""] = [...entrypoint, ...command]
    .join(" ")
    .replace(/^\S*sh -c /, "")
    .split(" ");
  return MAIL_CATCHER.test(product) || MAIL_CATCHER.test(program);
}

/** Replaces a mail catcher by `smtp-stub`, on the port that the service sets. */
export function readMailService(
  { variables, command, ports = [] }: Service,
  { base, entrypoint = [], command: own = [] }: ContainerImage,
): {
  server: Pick<NodeDraft, "program" | "config" | "published">;
  gaps: string[];
} {
  const [, address = ""] = Object.entries(variables).find(([name]) => PORT_VARIABLE.test(name)) ?? [];
  const port = Number((PORT_FLAG.exec([command ?? []].flat().join(" ")) ?? /(\d+)$/.exec(address))?.[1]) || undefined;
  const given = Object.keys(variables).filter((name) => variables[name] !== "");
  const settings = [base, entrypoint, command ?? own, given].flat().join(" ");
  const lacksAuth = settings.includes("maildev") && !LOGIN_SETTING.test(settings);
  const config = { ...(port !== undefined && { port }), ...(lacksAuth && { auth: false }) };
  const targets = port === undefined ? USUAL_PORTS : [port];
  const published = ports.flatMap(({ target, published }) => (targets.includes(target) ? (published ?? []) : []));
  return { server: { program: "smtp-stub", config, published }, gaps: [] };
}
