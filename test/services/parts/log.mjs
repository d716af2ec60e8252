export function report(error) {
  console.log(`failed: ${error.message}`);
}
