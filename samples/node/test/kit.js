// Starts the test kit. HIGHWATER names the launcher if it is not on the PATH.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

export async function startKit(...options) {
  const words = ["testkit", "--base-port", "0", "--http-port", "0", ...options];
  const child = spawn(process.env.HIGHWATER ?? "highwater", words, { stdio: ["ignore", "pipe", "inherit"] });
  const ended = once(child, "exit");
  const [line] = await Promise.race([once(createInterface(child.stdout), "line"), ended]);
  if (typeof line !== "string") throw new Error("the test kit has not started: see its standard error");
  const { url, bootstrapServers } = JSON.parse(line);

  async function call(method, path, body) {
    const response = await fetch(url + path, { method, body: body && JSON.stringify(body) });
    const result = await response.json();
    if (!response.ok) throw new Error(result.error);
    return result;
  }

  return {
    servers: bootstrapServers,
    call,
    values: async (topic) => (await call("GET", `/topics/${topic}/records`)).records.map((record) => record.value),
    stop: async () => {
      child.kill();
      await ended;
    },
  };
}
