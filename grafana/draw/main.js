import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { openPage } from "./browser.js";
import { faultsOf, LAPTOP } from "./checks.js";
import { atEnd, runMain, startPrometheus, UsageError } from "./processes.js";
import { report } from "./report.js";

/** @import { Dashboard, Moment, View } from "./types.js" */

/** The recordings of record.js, with their moments. @type {Record<string, string[]>} */
const MOMENTS = {
  demo: ["healthy", "one-dead", "two-dead", "return", "afterwards"],
  topics: ["healthy", "stalled", "one-dead", "two-dead"],
  twelve: ["healthy", "stopped-group", "one-dead", "two-dead"],
};

const HELP = `grafana/draw/run [OPTION]...

Record a cluster with Prometheus, draw the dashboards in Chromium, save pictures, and check what a reader would see.
Needs Node.js 26, npm, prometheus and chromium. A recording takes about four minutes.

  --recording NAME    demo (default), with the moments ${MOMENTS.demo.join(", ")}
                      topics, which has 46 topics: ${MOMENTS.topics.join(", ")}
                      twelve, which has twelve brokers: ${MOMENTS.twelve.join(", ")}
  --reuse             take the last recording of that name, if there is one
  --recordings DIR    where the recordings are; by default grafana/draw/target/recordings
  --dashboards DIR    the folder of JSON files; by default grafana/dashboards
  --dashboard NAME    only this file, such as cluster; can be repeated
  --moment NAME       only this moment; can be repeated
  --width PIXELS      by default 1440 and 1920; can be repeated
  --var NAME=VALUE    the value of a dashboard's variable; can be repeated
  --first-screen      leave the rows folded, and cut the pictures at 900 pixels
  --pictures DIR      by default grafana/draw/target/pictures

Exit code: 0 if all is right, 1 after a fault or a failure, 2 for wrong usage.`;

const HERE = fileURLToPath(new URL(".", import.meta.url));
/** The time picker in page/scene.js says so. */
const RANGE_MS = 5 * 60_000;

function readOptions() {
  try {
    return parseArgs({
      options: {
        recording: { type: "string", default: "demo" },
        reuse: { type: "boolean" },
        recordings: { type: "string", default: `${HERE}target/recordings` },
        dashboards: { type: "string", default: `${HERE}../dashboards` },
        dashboard: { type: "string", multiple: true },
        moment: { type: "string", multiple: true },
        width: { type: "string", multiple: true, default: ["1440", "1920"] },
        var: { type: "string", multiple: true, default: [] },
        "first-screen": { type: "boolean" },
        pictures: { type: "string", default: `${HERE}target/pictures` },
        help: { type: "boolean", short: "h" },
      },
    }).values;
  } catch (error) {
    throw new UsageError(`${/** @type {Error} */ (error).message}.`);
  }
}

/** @param {string} what @param {string[]} known @param {string[]} [wanted] */
function choose(what, known, wanted = known) {
  const unknown = wanted.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new UsageError(`There is no ${what} ${unknown}, only ${known.join(", ")}.`);
  if (wanted.length === 0) throw new UsageError(`There is no ${what}.`);
  return wanted;
}

/** @param {string} name @param {string} folder */
async function record(name, folder) {
  const recorder = spawn(process.execPath, [`${HERE}record.js`, name, folder], { stdio: "inherit" });
  const ended = once(recorder, "exit");
  atEnd(() => (recorder.kill(), ended));
  if ((await ended)[0] !== 0) throw new Error(`The recording has failed. The logs of Prometheus and the demo are in ${folder}.`);
}

/** Prometheus locks and changes its data, so it gets a copy. @param {string} recording */
function replay(recording) {
  const copy = mkdtempSync(`${tmpdir()}/highwater-draw-`);
  atEnd(() => rm(copy, { recursive: true }));
  cpSync(`${recording}/data`, `${copy}/data`, { recursive: true });
  writeFileSync(`${copy}/prometheus.yml`, "");
  return startPrometheus(copy);
}

await runMain(async () => {
  const options = readOptions();
  if (options.help) {
    console.log(HELP);
    return 0;
  }
  if (!existsSync(options.dashboards)) throw new UsageError(`There is no folder ${options.dashboards}.`);
  const names = choose("dashboard", readdirSync(options.dashboards).filter((file) => file.endsWith(".json")).map((file) => basename(file, ".json")), options.dashboard);
  const moments = choose("moment", MOMENTS[choose("recording", Object.keys(MOMENTS), [options.recording])[0]], options.moment);
  if (!options.width.every((width) => /^[1-9]\d{2,3}$/.test(width))) throw new UsageError("A width is a number from 100 to 9999.");
  if (!options.var.every((pair) => /^\w+=/.test(pair))) throw new UsageError("--var takes NAME=VALUE.");

  const recording = resolve(options.recordings, options.recording);
  if (!options.reuse || !existsSync(`${recording}/moments.json`)) await record(options.recording, recording);
  /** @type {Moment[]} */
  const recorded = JSON.parse(readFileSync(`${recording}/moments.json`, "utf8"));
  const page = await openPage(await replay(recording));
  const opensRows = !options["first-screen"];
  const variables = options.var.map((pair) => `&var-${pair.replace(/(?<==).*/s, encodeURIComponent)}`).join("");
  mkdirSync(options.pictures, { recursive: true });

  /** @type {View[]} */
  const views = [];
  for (const moment of recorded.filter(({ name }) => moments.includes(name))) {
    const { name, time, truth } = moment;
    console.log(`Drawing ${name}, at ${new Date(time).toISOString().slice(11, 19)}. ${truth}`);
    for (const dashboard of names) {
      /** @type {Dashboard} */
      const json = JSON.parse(readFileSync(`${options.dashboards}/${dashboard}.json`, "utf8"));
      for (const width of options.width.map(Number)) {
        await page.setViewportSize({ width, height: LAPTOP.height });
        const query = `from=${time - RANGE_MS}&to=${time}${variables}`;
        const height = await page.evaluate(({ json, query, opensRows }) => globalThis.window.draw(json, query, opensRows), { json, query, opensRows });
        await page.setViewportSize({ width, height });
        const panels = await page.evaluate(() => globalThis.window.observe());
        const clip = { x: 0, y: 0, width, height: opensRows ? height : LAPTOP.height };
        await page.screenshot({ clip, path: `${options.pictures}/${options.recording}-${dashboard}-${name}-${width}.png` });
        views.push({ dashboard, moment, width, panels });
      }
    }
  }
  const faults = faultsOf(views);
  console.log(`The pictures are in ${resolve(options.pictures)}.\n${report(views, faults)}`);
  return faults.length ? 1 : 0;
});
