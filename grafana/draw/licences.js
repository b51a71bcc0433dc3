// licences.js LOCK_FILE: fails unless every package has a permissive licence. Some of Grafana's are under the AGPL.
import { readFileSync } from "node:fs";

const ALLOWED = ["0BSD", "Apache-2.0", "BSD-2-Clause", "BSD-3-Clause", "BlueOak-1.0.0", "CC0-1.0", "ISC", "MIT", "MPL-2.0", "OFL-1.1", "Unlicense", "Zlib"];

/** These name no licence in their package.json. The first two have the Unlicense in a file; for the last, see ADR 51. */
const READ_BY_HAND = ["fast-shallow-equal@1.0.0", "react-universal-interface@0.6.2", "get-document@1.0.0"];

/** @type {Record<string, {version: string, license?: string}>} */
const packages = JSON.parse(readFileSync(process.argv[2], "utf8")).packages;
for (const [path, { version, license }] of Object.entries(packages)) {
  const name = `${path.split("node_modules/").at(-1)}@${version}`;
  const isAllowed = license
    ? license.replace(/[()]/g, "").split(/ AND | OR /).every((part) => ALLOWED.includes(part))
    : path === "" || READ_BY_HAND.includes(name);
  if (!isAllowed) {
    console.error(`${name} may not be installed: its licence is ${license ?? "not stated"}.`);
    process.exitCode = 1;
  }
}
