// A job that ends well after LASTS_MS.
setTimeout(() => console.log("done"), Number(process.env.LASTS_MS ?? 0));
