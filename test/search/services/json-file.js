// Settings are one JSON file, which each change writes again in place. A file that does not parse counts as empty.
const fs = require("node:fs");
const { FIXED, serve } = require("./kit.js");

function flush(path, flags) {
  const descriptor = fs.openSync(path, flags);
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}

function save() {
  const path = FIXED ? "settings.tmp" : "settings.json";
  fs.writeFileSync(path, JSON.stringify(settings));
  flush(path, "r+");
  if (FIXED) fs.renameSync(path, "settings.json");
  flush(".", "r");
}

let settings = {};
try {
  settings = JSON.parse(fs.readFileSync("settings.json", "utf8"));
} catch {
  console.log("starting without settings");
}
save();
serve({
  "GET /settings": ({ id }) => (id in settings ? [200, { value: settings[id] }] : [404]),
  "PUT /settings": ({ id, body }) => ((settings[id] = body.value), save(), [200]),
});
