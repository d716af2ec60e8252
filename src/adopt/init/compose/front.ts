// The way of a request into a Compose stack: the proxy that receives it, and the service behind that.
import { join } from "node:path";
import type { Service } from "../../../lab/scenario/compose/compose-file.ts";
import { isFolder, readCode } from "../files.ts";
import { ADMIN_PAGE } from "../project.ts";
import { listCopies, readImage } from "./dockerfile.ts";
import { globFiles } from "../../../runner/files/glob-files.ts";

/** A service by its name in the Compose file. */
export type NamedService = readonly [name: string, service: Service];

export interface Gateway {
  readonly name: string;
  /** The servers that it forwards to, as far as that is known. */
  readonly upstreams: readonly string[];
}

const CONFIG_FOLDER = /^\/(usr\/local\/)?etc\//;
const STATIC_FOLDER = /^\/(usr\/share\/(nginx|caddy)|var\/www|srv)(\/|$)/;

/** The proxy that forwards to most servers. One that only serves files, as for a single-page application, is none. */
export function findGateway(proxies: readonly NamedService[], servers: readonly NamedService[]): Gateway | undefined {
  const candidates = proxies.flatMap(([name, service]) => {
    const copies = listCopies(service, readImage(service));
    const config = copies.flatMap(({ source, target }) => (CONFIG_FOLDER.test(target) ? readConfig(source) : []));
    const hosts = config.join("\n").split(/[^\w.-]+/);
    const named = servers
      .filter(([key, { container_name: container = key }]) => hosts.includes(key) || hosts.includes(container))
      .map(([key]) => key);
    const isStatic = copies.some(({ target }) => STATIC_FOLDER.test(target)) || ADMIN_PAGE.test(name);
    if (isStatic && named.length === 0) return [];
    const awaited = [...Object.keys(service.depends_on ?? {}), ...(service.links ?? [])];
    const upstreams = named.length > 0 ? named : servers.map(([key]) => key).filter((key) => awaited.includes(key));
    return { name, upstreams, isStatic };
  });
  return candidates.sort((a, b) => b.upstreams.length - a.upstreams.length || +a.isStatic - +b.isStatic)[0];
}

/** The server behind the gateway, else the first one with a published port, else the first one. Admin pages come last. */
export function chooseFront(servers: readonly NamedService[], gateway: Gateway | undefined): NamedService | undefined {
  const rank = ([name, { ports = [] }]: NamedService): number => {
    if (ADMIN_PAGE.test(name)) return 3;
    if (gateway?.upstreams.includes(name) === true) return 0;
    return ports.length > 0 ? 1 : 2;
  };
  return servers.toSorted((a, b) => rank(a) - rank(b))[0];
}

function readConfig(path: string): string[] {
  const files = isFolder(path) ? globFiles("{,*/,*/*/}*", path).map((name) => join(path, name)) : [path];
  return files.map((file) => readCode(file).replace(/#.*/g, ""));
}
