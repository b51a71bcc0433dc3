// Shows that each check can fail. It draws the last recording of the demo, or makes one.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";

const HERE = fileURLToPath(new URL(".", import.meta.url));
const scratch = mkdtempSync(`${tmpdir()}/highwater-draw-test-`);
after(() => rmSync(scratch, { recursive: true }));

const run = (program, ...args) => spawnSync(program, args, { encoding: "utf8" });

test("each panel of cluster.json gets the fault in its title, and the right ones get none", () => {
  const { status, stdout, stderr } = run(`${HERE}../run`, "--reuse", "--dashboards", HERE, "--moment", "one-dead", "--width", "1440", "--pictures", scratch);

  assert.equal(status, 1, stderr);
  const { panels } = JSON.parse(readFileSync(`${HERE}cluster.json`, "utf8"));
  for (const { id, title } of panels.filter((panel) => !panel.title.startsWith("right"))) {
    assert.ok(stdout.includes(`(id ${id}): ${title.split(",")[0]}: `), `"${title}" is missing in\n${stdout}${stderr}`);
  }
  assert.match(stdout, /first screen: it lacks a tile for under-replicated, .* offline over time, broker 2 /);
  assert.match(stdout, new RegExp(`Of ${panels.length} panels, 2 are right, ${panels.length - 2} are faulty, and 0 cannot be drawn`));
});

for (const license of ["AGPL-3.0-only", "(MIT AND AGPL-3.0-or-later)", "SEE LICENSE IN LICENSE", undefined]) {
  test(`a package whose licence is ${license ?? "not stated"} is refused`, () => {
    writeFileSync(`${scratch}/lock.json`, JSON.stringify({ packages: { "node_modules/a/node_modules/@b/c": { version: "1.0.0", license } } }));

    const { status, stderr } = run(process.execPath, `${HERE}../licences.js`, `${scratch}/lock.json`);

    assert.equal(status, 1);
    assert.match(stderr, /@b\/c@1\.0\.0 may not be installed/);
  });
}
