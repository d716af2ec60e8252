// An unrelated process, which only stays alive.
setInterval(() => {}, 60_000);
