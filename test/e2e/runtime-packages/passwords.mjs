import bcrypt from "bcrypt";
import bcryptjs from "bcryptjs";

const startMs = Date.now();
const hash = await bcrypt.hash("secret", 6);
console.log("bcrypt", bcrypt.compareSync("secret", hash), await bcrypt.compare("other", hash), Date.now() > startMs);
console.log("bcryptjs", await bcryptjs.compare("secret", hash), await bcrypt.compare("a", await bcryptjs.hash("a", 4)));
// The hash that both packages compute on Node.js itself. The second run finds all of these remembered.
const known = "$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW";
const verdicts = [bcrypt, bcryptjs].flatMap((one) => [
  one.hashSync("U*U", known) === known,
  one.compareSync("U*V", known),
]);
console.log("known", ...verdicts);
process.exitCode = 3;
