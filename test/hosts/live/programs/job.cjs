// Ends as its argument says.
const [, , end] = process.argv;
if (end === "throws") throw new TypeError("The job is broken.");
process.exitCode = end === "fails" ? 1 : 0;
