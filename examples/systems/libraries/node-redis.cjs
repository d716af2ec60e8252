const { createClient } = require(process.env.PACKAGE);

const log = (error) => console.log("error", error.message);

async function main() {
  const client = createClient({ url: "redis://redis:6379" }).on("error", log);
  await client.connect();
  if (process.argv[2] === "subscriber") await client.subscribe("news", (text) => console.log("got", text));
  else setInterval(() => client.publish("news", "hello").catch(log), 1_000);
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
