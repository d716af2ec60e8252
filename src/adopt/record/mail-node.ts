// The simulated inbox that takes the place of a service's mail servers. The connections of the tests do not show all of them: tests
// often mock the sending, and nodemailer looks a name up by itself. So the variables count too.
import { HTTP_PORT, SMTP_PORTS } from "../../packs/smtp/config.ts";
import { isLoopback, type MailServer } from "./events.ts";
import type { Variables } from "./service.ts";
import type { Keys } from "./step-keys.ts";

const NAME = "mail";
const HOST_VARIABLE = /(^|_)(SMTP|E?MAIL|MAILER)_(HOST|SERVER)$/i;
const PORT_VARIABLE = /(^|_)(SMTP|E?MAIL|MAILER)_PORT$/i;
const HOST_NAME = /^[a-z][a-z\d-]*(\.[a-z\d][a-z\d-]*)*$/;
const PORT_MAX = 65_535;

export interface MailNode {
  readonly node: Keys & { readonly name: string };
  /** The ports of the service's own machine that lead to it. */
  readonly localhost: Readonly<Record<string, string>>;
}

/** @param taken  The host names of the other nodes. @returns `undefined` if the service has no mail server. */
export function createMailNode(
  contacted: readonly MailServer[],
  variables: Variables,
  taken: readonly string[],
): MailNode | undefined {
  const listValues = (pattern: RegExp): string[] =>
    Object.entries(variables).flatMap(([name, value]) => (pattern.test(name) ? value : []));
  const urls = Object.values(variables).flatMap((text) =>
    /^smtps?:/.test(text) && URL.canParse(text) ? new URL(text) : [],
  );
  const servers = [...contacted, ...urls.map(({ hostname, port }) => ({ host: hostname, port }))];
  const hosts = [...servers.map(({ host }) => host), ...listValues(HOST_VARIABLE)].filter((host) => host !== "");
  if (hosts.length === 0) return undefined;

  const aliases = [...new Set(hosts.map((host) => host.toLowerCase()))].filter(
    (host) => HOST_NAME.test(host) && !isLoopback(host) && ![NAME, ...taken].includes(host),
  );
  const given = [...servers.map(({ port }) => port), ...listValues(PORT_VARIABLE)]
    .map(Number)
    .filter((port) => Number.isInteger(port) && port > 0 && port <= PORT_MAX && port !== HTTP_PORT);
  const ports = given.length > 0 ? [...new Set(given)] : SMTP_PORTS;
  return {
    node: { name: NAME, program: "smtp-stub", ...(aliases.length > 0 && { aliases }), config: { port: ports } },
    localhost: Object.fromEntries(ports.map((port) => [port, NAME])),
  };
}
