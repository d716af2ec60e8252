// The simulated inbox that takes the place of the mail servers which the tests used.
import { isLoopback, type MailServer } from "./events.ts";
import type { Variables } from "./service.ts";
import type { Keys } from "./step-keys.ts";

const NAME = "mail";
const HOST_VARIABLE = /(SMTP|MAIL).*(HOST|SERVER)/i;

export interface MailNode {
  readonly node: Keys & { readonly name: string };
  /** The ports of the service's own machine that lead to it. */
  readonly localhost: Readonly<Record<string, string>>;
}

export function createMailNode(servers: readonly MailServer[], variables: Variables): MailNode | undefined {
  const ports = [...new Set(servers.map(({ port }) => port))].filter((port) => port > 0);
  if (ports.length === 0) return undefined;
  // nodemailer looks a name up by itself, so its connection shows only an address.
  const named = Object.entries(variables).flatMap(
    ([name, value]) => /^smtps?:\/\/(?:.*@)?([^:/?]+)/.exec(value)?.[1] ?? (HOST_VARIABLE.test(name) ? value : []),
  );
  const hosts = new Set([...servers.map(({ host }) => host), ...named].map((host) => host.toLowerCase()));
  const aliases = [...hosts].filter((host) => /^[a-z][a-z\d.-]*$/.test(host) && !isLoopback(host) && host !== NAME);
  return {
    node: { name: NAME, program: "smtp-stub", ...(aliases.length > 0 && { aliases }), config: { port: ports } },
    localhost: Object.fromEntries(ports.map((port) => [port, NAME])),
  };
}
