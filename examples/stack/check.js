const visits = await (await fetch("http://api:3000/visits")).json();
console.log(`counted ${visits} of 20 visits`);
process.exitCode = visits === 20 ? 0 : 1;
