import assert from "node:assert";

for (let i = 0; i < 10; i++) {
  const response = await fetch("http://api:3000/visits", { method: "POST" });
  assert.equal(response.status, 200);
  await response.json();
}
