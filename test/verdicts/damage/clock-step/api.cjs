// Makes ids from the wall clock, and refuses to work while the clock is behind its last id, which it keeps on disk.
const fs = require("node:fs");
let last = fs.existsSync("last") ? Number(fs.readFileSync("last", "utf8")) : 0;
require("node:http")
  .createServer((request, response) => {
    if (Date.now() < last) return void response.writeHead(500).end("the clock went back");
    fs.writeFileSync("last", String((last = Date.now())));
    response.writeHead(201).end();
  })
  .listen(3000);
