// Many Compose files name their application as a published image. That image is built from this repository.
import { basename, join } from "node:path";
import { isFile, readPackage } from "../files.ts";
import type { Service } from "../../../lab/scenario/compose/compose-file.ts";
import { readImage, type ContainerImage } from "./dockerfile.ts";
import { globFiles } from "../../../runner/files/glob-files.ts";

/** Products that are often found beside an application. */
const OTHER_PRODUCT =
  /mysql|maria|mongo|mssql|cockroach|clickhouse|cassandra|neo4j|influx|memcache|elastic|search|kibana|solr|typesense|rabbit|kafka|zookeeper|nats|mosquitto|minio|localstack|azurite|mail(hog|pit|dev|catcher)|smtp|adminer|pgadmin|pgweb|commander|insight|grafana|prometheus|exporter|jaeger|otel|loki|keycloak|certbot|watchtower|backup|busybox|alpine|ubuntu|debian|flyway|liquibase|dbmate|temporal|vault|consul|etcd|selenium|ngrok|cloudflared|swagger|hasura|postgrest/;
const ROLE = /^(app|api|web|server|backend|main)$/;

/** The name of an image without its registry, owner and tag. */
export function findProduct(image: string): string {
  return image.replace(/@.*/, "").split("/").at(-1)?.split(":")[0] ?? "";
}

/**
 * Chooses among the services with unknown images those that are the project itself.
 *
 * @param mayGuess  True if no other service runs the project. A service such as `web` then needs no name like the project's.
 */
export function findOwnServices(unknown: ReadonlyMap<string, Service>, project: string, mayGuess: boolean): string[] {
  const toWords = (text: string): string[] =>
    text
      .toLowerCase()
      .split(/[^a-z0-9]+/)
      .filter((word) => word.length > 2 && !ROLE.test(word) && !/^(root|node|docker|service)$/.test(word));
  const names = [readPackage(project).name ?? "", basename(project)].flatMap(toWords);
  const withoutTag = ({ image = "" }: Service): string => image.replace(/@.*|:[^/]*$/, "");
  const candidates = [...unknown].filter(([, service]) => !OTHER_PRODUCT.test(findProduct(withoutTag(service))));
  const score = ([key, service]: readonly [string, Service]): number => {
    const product = toWords(findProduct(withoutTag(service)));
    const shared = product.filter((word) => names.includes(word)).length;
    const isNamed = shared > 0 || (mayGuess && toWords(withoutTag(service)).some((word) => names.includes(word)));
    if (!mayGuess) return isNamed && shared === product.length ? 1 : 0;
    // An image that is called only `api` has no word of its own.
    return (isNamed ? 4 : 0) + (shared === product.length ? 2 : 0) + (ROLE.test(key) ? 1 : 0);
  };
  const [best] = candidates.filter((one) => score(one) > 0).sort((a, b) => score(b) - score(a));
  // A worker has the image of its server.
  return candidates
    .filter(([, service]) => best !== undefined && withoutTag(service) === withoutTag(best[1]))
    .map(([key]) => key);
}

/** The image that a project publishes. Its Dockerfile is the one at the top, or else the nearest one for production. */
export function readOwnImage(project: string): ContainerImage {
  const read = (dockerfile: string): ContainerImage =>
    readImage({ build: { context: project, dockerfile }, folder: project });
  const rank = (path: string): number => (basename(path) === "Dockerfile" ? 0 : /dev/i.test(path) ? 2 : 1);
  const paths = globFiles("{,*/,*/*/}{Dockerfile,*.Dockerfile,Dockerfile.*}", project)
    .filter((path) => !/test|e2e|example|container|docs?\//i.test(path))
    .sort((a, b) => rank(a) - rank(b) || a.length - b.length || (a < b ? -1 : 1));
  // A Dockerfile beside a package.json builds that package, with its folder as the context.
  const isOfProject = (path: string): boolean =>
    (!path.includes("/") || !isFile(join(project, path, "../package.json"))) &&
    read(path).copies.some(({ source }) => [project, join(project, "package.json")].includes(source)) &&
    findProduct(read(path).base) === "node";
  return read(paths.find((path) => path === "Dockerfile" || isOfProject(path)) ?? "Dockerfile");
}

/** A Dockerfile that adds only a script to the project's published image, read on top of that image. `undefined` for any other. */
export function readExtendedImage(service: Service, project: string): ContainerImage | undefined {
  const { base, context, copies } = readImage(service);
  const product = findProduct(base);
  const hasCode = copies.some(
    ({ source }) => basename(source) === "package.json" || isFile(join(source, "package.json")),
  );
  if (context === undefined || hasCode || !base.includes("/") || OTHER_PRODUCT.test(product)) return undefined;
  const own = readOwnImage(project);
  // The folder of a clone may have any name, but a Dockerfile often names its working directory after the product.
  const isOwn =
    findOwnServices(new Map([["", { ...service, image: base }]]), project, false).length > 0 ||
    basename(own.workdir ?? "") === product;
  return isOwn && own.base !== base ? readImage(service, new Map([[base, own]])) : undefined;
}
