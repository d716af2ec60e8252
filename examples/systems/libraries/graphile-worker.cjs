const { run } = require(process.env.PACKAGE);

async function main() {
  const runner = await run({
    connectionString: "postgres://postgres@db/app",
    crontab: "* * * * * mail",
    taskList: { mail: async () => console.log("did job") },
  });
  await runner.promise;
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
