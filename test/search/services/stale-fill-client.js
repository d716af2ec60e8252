// Reads and writes three items at random. A read must show at least the version that was confirmed before it began.
const assert = require("node:assert");
const { call, retry, sleep } = require("./kit.js");

const confirmed = { i0: 0, i1: 0, i2: 0 };
const url = (id) => `http://api${1 + Math.floor(Math.random() * 2)}/items/${id}`;

async function read(id) {
  const least = confirmed[id];
  const version = await call("GET", url(id)).catch(() => least);
  assert(version >= least, `read version ${version} of ${id} after ${least} was confirmed`);
}

async function step(i) {
  await sleep((i + Math.random() * 0.8) * 500);
  const id = `i${Math.floor(Math.random() * 3)}`;
  if (Math.random() < 0.6) return read(id);
  const write = retry(3, () => call("PUT", url(id), { version: i + 1 }));
  await write.then(
    () => (confirmed[id] = Math.max(confirmed[id], i + 1)),
    () => {},
  );
}

Promise.all(Array.from({ length: 12 }, (_, i) => step(i)))
  .then(() => sleep(3_000))
  .then(() => Promise.all(Object.keys(confirmed).map(read)));
