// The outside APIs that the variables of a stack name. A request to one fails in the simulator until it has a stub.
import type { NodeDraft } from "./stack-draft.ts";
import { isLocalHost, isNamed } from "./stores/addresses.ts";

/** Addresses that a service puts into its answers, and does not call. */
const NOT_CALLED =
  /ORIGIN|CORS|REDIRECT|CALLBACK|FRONT|PUBLIC|ISSUER|AUDIENCE|DOCS|^(APP|BASE|CLIENT|SITE|SERVER|WEB)(_BASE)?_UR[LI]$/;

/** A gap for each host. */
export function listOutsideHosts(nodes: readonly NodeDraft[]): string[] {
  const hosts = new Map<string, string>();
  for (const [key, value] of nodes.flatMap(({ variables = {} }) => Object.entries(variables))) {
    const host = /^https?:\/\//.test(value) && URL.canParse(value) ? new URL(value).hostname : undefined;
    if (host === undefined || NOT_CALLED.test(key) || isLocalHost(host) || hosts.has(host)) continue;
    if (!nodes.some((node) => isNamed(node, host))) hosts.set(host, key);
  }
  return [...hosts].map(
    ([host, key]) =>
      `${key} names ${host}, which has no node. If your service calls it, add one with program: http-stub and aliases: [${host}].`,
  );
}
