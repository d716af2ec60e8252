import assert from "node:assert";

const { count } = await (await fetch("http://counter:8000/")).json();
assert.equal(count, 4, "every request is counted");
