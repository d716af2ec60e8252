import rust from "@node-rs/argon2";
import argon2 from "argon2";

// The hash that both packages compute on Node.js itself.
const known = "$AQEBAQEBAQEBAQEBAQEBAQ$JEQK6BeKkl9WaRSR1jSKGlzBq70Fddr/CElG5Qgtmw4";
const options = { salt: Buffer.alloc(16, 1), memoryCost: 19_456, timeCost: 2, parallelism: 1 };
const hashes = [await argon2.hash("pw", options), await rust.hash("pw", options)];
console.log("known", ...hashes.map((hash) => hash.endsWith(known)));

const startMs = Date.now();
const first = await argon2.hash("pw", { memoryCost: 4_096 });
const second = await rust.hash("pw");
const verdicts = [
  rust.verify(first, "pw"),
  rust.verify(first, "no"),
  argon2.verify(second, "pw"),
  argon2.verify(second, "no"),
];
console.log("new", ...(await Promise.all(verdicts)), Date.now() > startMs);
// The salts reach the digest of the run, which a second run must repeat.
await new Promise((resolve) =>
  setTimeout(resolve, [...(first + second)].reduce((sum, one) => sum + one.charCodeAt(0), 0) % 997),
);
await argon2.hash("pw", { memoryCost: 1 }).catch((error) => console.log(error.message));
process.exitCode = 3;
