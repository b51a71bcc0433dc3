// record.js NAME FOLDER: lets Prometheus scrape a cluster while it goes through troubles. The folder gets Prometheus's
// data and moments.json. It is a process of its own, because the clients of a cluster that has ended retry for ever.
//
// Invented series would miss many faults of a dashboard, which come from the results that Prometheus returns after a
// node has died. For example, it still returns a rate for the node when the series with the node's id has already ended.
// A recording takes real time, so it is not among the checks of every change. No recording is committed, because it
// would not follow changes of the metrics.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { atEnd, cleanUp, run, runMain, start, startPrometheus } from "./processes.js";
import { startTraffic } from "./traffic.js";

/** @import { Moment } from "./types.js" */

const HIGHWATER = fileURLToPath(new URL("../../bin/highwater", import.meta.url));
/** Not the demo's default, so that a demo can run meanwhile. */
const BASE_PORT = 21_092;
const SCRAPE_INTERVAL = "5s";

const [name, folder] = process.argv.slice(2);
/** Legends can show this path, so its length must not depend on where the project is. */
const nodes = mkdtempSync(`${tmpdir()}/highwater-nodes-`);
/** @type {Moment[]} */
const moments = [];

const clientAddress = (/** @type {number} */ id) => `127.0.0.1:${BASE_PORT + 10 * (id - 1)}`;
const httpAddress = (/** @type {number} */ id) => `127.0.0.1:${BASE_PORT + 10 * (id - 1) + 2}`;
const cluster = (/** @type {string[]} */ ...args) => run(HIGHWATER, ["cluster", ...args, "--dir", nodes]);
const now = () => new Date().toISOString().slice(11, 19);

/** Lets some seconds pass, and names the moment. @param {number} seconds @param {string} moment @param {string} truth @param {number[]} brokers */
async function after(seconds, moment, truth, ...brokers) {
  await pause(seconds * 1000);
  moments.push({ name: moment, time: Date.now(), truth, brokers });
  console.log(`${name}, ${moment}: ${truth}`);
}

/** @param {number} count */
async function scrape(count) {
  const targets = Array.from({ length: count }, (_, index) => httpAddress(index + 1));
  const configuration = { global: { scrape_interval: SCRAPE_INTERVAL }, scrape_configs: [{ job_name: "highwater", static_configs: [{ targets }] }] };
  writeFileSync(`${folder}/prometheus.yml`, JSON.stringify(configuration));
  await startPrometheus(folder);
}

/** @param {number} count @param {string[]} settings */
async function startCluster(count, ...settings) {
  // The data are not needed again, and without a quorum a clean shutdown would wait long.
  atEnd(async () => {
    const pids = (await cluster("pids")).stdout.match(/\d+/g) ?? [];
    for (const pid of pids) process.kill(Number(pid), "SIGKILL");
  });
  const options = ["--dir", nodes, "--base-port", String(BASE_PORT), ...settings.flatMap((setting) => ["--set", setting])];
  await run(HIGHWATER, ["cluster", "up", String(count), ...options], { HIGHWATER_HEAP: "256m", JAVA_OPTS: "-XX:TieredStopAtLevel=1" });
}

/** Kills one broker and then another, and returns since when they are dead. @param {number} first @param {number} second */
async function killTwo(first, second) {
  await cluster("kill", String(first));
  const one = `Broker ${first} was killed at ${now()}`;
  await after(25, "one-dead", `${one}.`, first);
  await cluster("kill", String(second));
  const both = `${one}, and broker ${second} at ${now()}`;
  await after(25, "two-dead", `${both}.`, first, second);
  return both;
}

/** @param {number} leader @param {string} command */
async function stepMode(leader, command) {
  const response = await fetch(`http://${httpAddress(leader)}/api/step/${command}`, { method: "POST" });
  if (!response.ok) throw new Error(`Broker ${leader} has refused ${command}: ${await response.text()}`);
}

/** With `__consumer_offsets`, these make 46 topics. One needs all its replicas and one has no copy, so a kill fills every list. */
function companyTopics() {
  const names = ["checkout", "inventory", "identity", "search", "logistics"].flatMap((team) =>
    ["order-events", "price-changes", "audit-log", "snapshots", "commands", "retries", "notifications"].map((kind) => `prod.${team}.${kind}.v1`));
  return [
    ...names.map((topic, index) => ({
      topic,
      partitions: 2,
      perSecond: topic === "prod.search.commands.v1" ? 40 : 1 + (index % 3),
      group: index % 3 === 0 ? `${topic.split(".")[1]}-service-consumer-${index / 3}` : undefined,
    })),
    { topic: "prod.checkout.order-events.v1-store-changelog", partitions: 2, perSecond: 2 },
    ...["orders", "payments", "customers", "page-views", "refunds"].map((topic) => ({ topic, partitions: 3, perSecond: 5 })),
    { topic: "clicks", partitions: 12, perSecond: 12 },
    { topic: "007", partitions: 1, perSecond: 1 },
    { topic: "ledger", partitions: 2, perSecond: 1, minIsr: 3 },
    { topic: "scratch", partitions: 3, perSecond: 1, replicas: 1, minIsr: 1 },
  ];
}

/** @type {Record<string, () => Promise<void>>} */
const RECORDINGS = {
  async demo() {
    await start(HIGHWATER, ["demo", "--dir", nodes, "--base-port", String(BASE_PORT)], `${folder}/demo.log`, "cluster kill");
    await scrape(3);
    await after(85, "healthy", "Nothing is wrong.");
    const outage = await killTwo(2, 3);
    await Promise.all([cluster("start", "2"), cluster("start", "3")]);
    const ended = `${outage}. Both have been back since ${now()}.`;
    await after(5, "return", ended, 2, 3);
    await after(55, "afterwards", ended, 2, 3);
  },

  async topics() {
    await startCluster(3, "offsets.topic.num.partitions=3", "highwater.step.enabled=true");
    await startTraffic([1, 2, 3].map(clientAddress), companyTopics());
    await scrape(3);
    await after(70, "healthy", "Nothing is wrong.");
    for (const leader of [2, 3]) await stepMode(leader, `hold?broker=${leader}&follower=1`);
    await after(55, "stalled", `Broker 1 runs, but has replicated nothing from brokers 2 and 3 since ${now()}.`, 1);
    for (const leader of [2, 3]) await stepMode(leader, "end");
    await pause(10_000);
    await killTwo(2, 3);
  },

  async twelve() {
    await startCluster(12, "offsets.topic.num.partitions=12");
    const consumers = await startTraffic([1, 2, 3].map(clientAddress), [
      { topic: "orders", partitions: 12, perSecond: 24, group: "billing" },
      { topic: "emails", partitions: 6, perSecond: 200, group: "mailer" },
      { topic: "page-views", partitions: 12, perSecond: 60 },
    ]);
    await scrape(12);
    await after(65, "healthy", "Nothing is wrong.");
    await consumers.get("mailer")?.disconnect();
    await after(50, "stopped-group", `The group mailer stopped reading the topic emails at ${now()}. All brokers are well.`);
    await killTwo(7, 11);
  },
};

await runMain(async () => {
  mkdirSync(folder, { recursive: true });
  for (const earlier of ["moments.json", "data"]) rmSync(`${folder}/${earlier}`, { recursive: true, force: true });
  console.log(`Recording ${name}. The nodes have their logs in ${nodes}, which is deleted if all goes well.`);
  await run(HIGHWATER, ["version"]); // builds a clone
  await RECORDINGS[name]();
  await cleanUp();
  rmSync(nodes, { recursive: true, force: true, maxRetries: 3 });
  writeFileSync(`${folder}/moments.json`, JSON.stringify(moments, null, 2));
  return 0;
});
