// Installs the programs and the driver of one system, and prints the folder for FAULTLINE_COMMANDS:
//
//   export FAULTLINE_COMMANDS=$(node examples/systems/install.mjs nats)
//
// The `programs` in a system's package.json name its packages. A second word, such as `fixed`, selects another of its versions.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const SYSTEMS = fileURLToPath(new URL(".", import.meta.url));
const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "faultline", "systems");
const DEBIAN_KEYS = "/usr/share/keyrings/debian-archive-keyring.gpg";

class InstallError extends Error {}

try {
  const [name, version = "default"] = process.argv.slice(2);
  console.log(install(name, version));
} catch (error) {
  if (!(error instanceof InstallError)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}

function install(name, version) {
  const known = readdirSync(SYSTEMS).filter((one) => existsSync(join(SYSTEMS, one, "package.json")));
  if (!known.includes(name))
    throw new InstallError(`Invalid system "${name ?? ""}"; expected one of ${known.join(", ")}.`);
  const folder = join(SYSTEMS, name);
  const { programs, dependencies = {} } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  if (!Object.hasOwn(programs, version))
    throw new InstallError(`Invalid version "${version}" of ${name}; expected ${Object.keys(programs).join(" or ")}.`);
  if (!Object.keys(dependencies).every((driver) => hasPackage(folder, driver)))
    run("npm", ["install", "--no-audit", "--no-fund", "--ignore-scripts", "--no-package-lock"], { cwd: folder });

  const { apt = [], conda, unpack, build } = programs[version];
  installWithApt(apt);
  if (conda !== undefined)
    return join(
      fillCache(conda, (place) => installWithConda(conda, place)),
      "bin",
    );
  if (unpack !== undefined) {
    const place = fillCache([unpack.package, ...(unpack.tools ?? [])].join("+"), (empty) =>
      unpackFromDebian(unpack, empty),
    );
    return join(place, unpack.folder);
  }
  if (build === undefined) return "";
  // The program is a few lines of our own around a library, so it is built every time.
  const place = join(CACHE, name);
  const env = { ...process.env, GO111MODULE: "off", GOPATH: "/usr/share/gocode", CGO_ENABLED: "0" };
  run("go", ["build", "-o", join(place, build), "."], { cwd: folder, env });
  return place;
}

/** In a checkout, some drivers are among Faultline's own packages. */
function hasPackage(folder, name) {
  return [folder, join(SYSTEMS, "../..")].some((root) => existsSync(join(root, "node_modules", name)));
}

/** An installation that was interrupted is made again. It cannot be made elsewhere and moved, since conda writes its path into files. */
function fillCache(title, fill) {
  const place = join(CACHE, title.replace(/[^\w.]+/g, "-"));
  const mark = `${place}.complete`;
  if (existsSync(mark) && existsSync(place)) return place;
  rmSync(place, { recursive: true, force: true });
  mkdirSync(CACHE, { recursive: true, mode: 0o700 });
  fill(place);
  writeFileSync(mark, "");
  return place;
}

function installWithConda(spec, place) {
  const tool = ["micromamba", "mamba", "conda"].find((one) => spawnSync(one, ["--version"]).status === 0);
  if (tool === undefined)
    throw new InstallError(`${spec} comes from conda-forge. Install micromamba or conda, and try again.`);
  run(tool, ["create", "--yes", "--quiet", "--prefix", place, "--override-channels", "--channel", "conda-forge", spec]);
}

/** For programs that expect their files in /usr. Only root can install those, so any other user gets the command. */
function installWithApt(packages) {
  const isInstalled = (name) =>
    spawnSync("dpkg-query", ["--show", "--showformat=${db:Status-Status}", name], { encoding: "utf8" }).stdout ===
    "installed";
  const missing = packages.filter((name) => !isInstalled(name));
  if (missing.length === 0) return;
  const words = ["install", "--yes", "--no-install-recommends", ...missing];
  if (process.getuid() !== 0)
    throw new InstallError(`Packages of Debian are missing. Run: sudo apt-get ${words.join(" ")}`);
  run("apt-get", ["update", "--quiet"]);
  run("apt-get", words, { env: { ...process.env, DEBIAN_FRONTEND: "noninteractive" } });
}

/** Unpacks a package of any release of Debian, with lists of its own, so that it needs no root and changes nothing else. */
function unpackFromDebian({ suite, package: name, tools = [] }, place) {
  if (!existsSync(DEBIAN_KEYS))
    throw new InstallError(
      `${name} comes from Debian, whose keys are missing. Run: sudo apt-get install debian-archive-keyring`,
    );
  const work = `${place}.apt`;
  rmSync(work, { recursive: true, force: true });
  for (const part of ["lists/partial", "cache", "parts"]) mkdirSync(join(work, part), { recursive: true });
  writeFileSync(
    join(work, "sources.list"),
    `deb [signed-by=${DEBIAN_KEYS}] http://deb.debian.org/debian ${suite} main\n`,
  );
  const places = {
    "Etc::SourceList": "sources.list",
    "Etc::SourceParts": "parts",
    "State::Lists": "lists",
    Cache: "cache",
  };
  const options = Object.entries(places).flatMap(([key, part]) => ["--option", `Dir::${key}=${join(work, part)}`]);
  run("apt-get", [...options, "--quiet", "update"]);
  run("apt-get", [...options, "--quiet", "download", ...[name, ...tools].map((one) => `${one}/${suite}`)], {
    cwd: work,
  });
  for (const archive of readdirSync(work).filter((file) => file.endsWith(".deb")))
    run("dpkg-deb", ["--extract", join(work, archive), join(work, "files")]);
  renameSync(join(work, "files"), place);
  rmSync(work, { recursive: true });
}

/** Its output goes to stderr, since stdout has only the folder. */
function run(program, words, options = {}) {
  const { status, error } = spawnSync(program, words, { stdio: ["ignore", 2, 2], ...options });
  if (error?.code === "ENOENT")
    throw new InstallError(`The program ${program} was not found. Install it, and try again.`);
  if (status !== 0)
    throw new InstallError(`${program} ${words.join(" ")} ended with ${status}; its messages are above.`);
}
