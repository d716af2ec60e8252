const PgBoss = require(process.env.PACKAGE);

const log = (error) => console.log("error", error.message);

async function main() {
  const boss = new PgBoss("postgres://postgres@db/app").on("error", log);
  await boss.start();
  await boss.work("mail", async (job) => console.log("did job", job.id));
  setInterval(() => boss.send("mail", {}).catch(log), 3_000);
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
