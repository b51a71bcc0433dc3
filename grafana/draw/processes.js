// Starts the programs that recording and drawing need, and sees that they end.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { openSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";

const MAX_START_MS = 180_000;
/** Enough for a first build. */
const MAX_RUN_MS = 900_000;
const POLL_MS = 200;

/** What has to be undone before this process ends, the last first. @type {(() => Promise<unknown>)[]} */
const cleanUps = [];

/** @param {() => Promise<unknown>} action */
export function atEnd(action) {
  cleanUps.push(action);
}

export async function cleanUp() {
  for (let action; (action = cleanUps.pop()); ) await action().catch((error) => console.error(error.message));
}

export class UsageError extends Error {}

/** Runs a program's work, and cleans up after it, also after an error or a signal. @param {() => Promise<number>} work returns the exit code */
export async function runMain(work) {
  const signal = new Promise((resolve) => process.on("SIGINT", resolve).on("SIGTERM", resolve)).then(() => 1);
  const exitCode = await Promise.race([work(), signal]).catch((error) => {
    console.error(error instanceof UsageError ? `${error.message} See --help.` : error.message);
    return error instanceof UsageError ? 2 : 1;
  });
  await cleanUp();
  process.exit(exitCode);
}

/** Runs a program to its end. @param {string} program @param {string[]} args @param {Record<string, string>} [variables] */
export function run(program, args, variables) {
  const result = promisify(execFile)(program, args, { env: { ...process.env, ...variables }, timeout: MAX_RUN_MS });
  atEnd(async () => result.child.kill());
  return result;
}

/**
 * Starts a program that runs until `cleanUp`, and waits until its log has the given text.
 * @param {string} program @param {string[]} args @param {string} log @param {string} ready
 */
export async function start(program, args, log, ready) {
  const output = openSync(log, "w");
  const child = spawn(program, args, { stdio: ["ignore", output, output] });
  await once(child, "spawn").catch((error) => Promise.reject(new Error(`Cannot start ${program} (${error.code}). Is it on the PATH?`)));
  const ended = once(child, "exit");
  atEnd(() => (child.kill(), ended));
  const deadline = Date.now() + MAX_START_MS;
  while (!readFileSync(log, "utf8").includes(ready)) {
    if (child.exitCode !== null || child.signalCode !== null || Date.now() > deadline) {
      throw new Error(`${program} has not started:\n${readFileSync(log, "utf8").slice(-2000)}`);
    }
    await pause(POLL_MS);
  }
}

/** Starts Prometheus on the data and prometheus.yml in a folder, and returns its address. @param {string} folder */
export async function startPrometheus(folder) {
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const address = `127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (probe.address()).port}`;
  await once(probe.close(), "close");
  const args = [`--config.file=${folder}/prometheus.yml`, `--storage.tsdb.path=${folder}/data`, `--web.listen-address=${address}`];
  await start("prometheus", args, `${folder}/prometheus.log`, "Server is ready to receive web requests");
  return `http://${address}`;
}
