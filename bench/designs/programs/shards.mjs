// Each member owns the keys of its hash, and redirects the others. The mistake: a start keeps the first value of each key.
import { crc32 } from "node:zlib";
import { hasMistake, ID, MEMBERS, openLog, serve } from "./parts.mjs";

const log = openLog();
const values = new Map(hasMistake ? log.entries.toReversed() : log.entries);

serve(({ method, path, body }) => {
  const [, key] = path;
  const owner = MEMBERS[crc32(key) % MEMBERS.length];
  if (owner !== ID) return [307, "", { location: `http://${owner}/${path.join("/")}` }];
  if (method === "GET") return values.has(key) ? [200, values.get(key)] : [404, ""];
  log.append([key, body]);
  values.set(key, body);
  return [204, ""];
});
