import bcrypt from "bcrypt";
import bcryptjs from "bcryptjs";

const startMs = Date.now();
const hash = await bcrypt.hash("secret", 6);
console.log("bcrypt", bcrypt.compareSync("secret", hash), await bcrypt.compare("other", hash), Date.now() > startMs);
console.log("bcryptjs", await bcryptjs.compare("secret", hash), await bcrypt.compare("a", await bcryptjs.hash("a", 4)));
process.exitCode = 3;
