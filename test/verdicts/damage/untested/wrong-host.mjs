setInterval(async () => {
  try {
    const response = await fetch(`http://${process.env.BANK}/rates`, {
      method: "POST",
      signal: AbortSignal.timeout(1_000),
    });
    await response.text();
  } catch (error) {
    console.error(error.message);
  }
}, 2_000);
