console.log("I am", process.env.NAME);
