// Bundles the page, serves it beside Prometheus's API, and opens it in Chromium.
import { once } from "node:events";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { createServer, request as forward } from "node:http";
import { extname } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { chromium } from "playwright-core";
import { atEnd, run } from "./processes.js";

const HERE = fileURLToPath(new URL(".", import.meta.url));
const BUNDLE = `${HERE}target/page`;
const MODULES = `${HERE}node_modules`;
const MAX_LOAD_MS = 120_000;

/** @type {Record<string, string>} */
const CONTENT_TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml", ".woff2": "font/woff2" };

const modified = (/** @type {string} */ file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

async function bundle() {
  const sources = ["browser.js", "package-lock.json", ...readdirSync(`${HERE}page`).map((name) => `page/${name}`)];
  if (sources.every((source) => modified(HERE + source) < modified(`${BUNDLE}/main.js`))) return;
  await build({
    entryPoints: [`${HERE}page/main.js`],
    outdir: BUNDLE,
    bundle: true,
    format: "esm",
    minifyWhitespace: true,
    define: { "process.env.NODE_ENV": '"production"', global: "window" },
    external: ["*/ReactMonacoEditor.mjs"],
    logLevel: "error",
    plugins: [{
      // npm gives this package the router's version 6, which @grafana/scenes needs, instead of version 5.
      name: "router",
      setup: (bundler) => bundler.onResolve({ filter: /^react-router-dom$/ }, ({ importer, path, kind }) =>
        importer.includes("react-router-dom-v5-compat") ? bundler.resolve(path, { kind, resolveDir: `${MODULES}/@grafana/ui` }) : undefined),
    }],
  });
}

/** @param {string} path */
function fileAt(path) {
  if (path === "/") return `${HERE}page/index.html`;
  if (/Inter.*\.woff2$/.test(path)) return `${MODULES}/@fontsource-variable/inter/files/inter-latin-wght-normal.woff2`;
  if (path.includes("/img/")) return `${MODULES}/@grafana/ui/dist/public${path.slice(path.indexOf("/img/"))}`;
  return BUNDLE + path;
}

/** Returns the address of the page. @param {string} prometheus */
async function serve(prometheus) {
  const server = createServer((request, response) => {
    const { pathname } = new URL(request.url ?? "/", prometheus);
    const file = fileAt(pathname);
    if (pathname.startsWith("/api/v1/")) {
      const query = forward(prometheus + pathname, { method: request.method, headers: request.headers }, (result) =>
        result.pipe(response.writeHead(result.statusCode ?? 502, result.headers)));
      request.pipe(query.on("error", () => response.destroy()));
    } else if (extname(file) in CONTENT_TYPES && modified(file)) {
      response.setHeader("content-type", CONTENT_TYPES[extname(file)]).end(readFileSync(file));
    } else {
      response.writeHead(404).end();
    }
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return `http://127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (server.address()).port}/`;
}

/** Returns a page that has `window.draw`. @param {string} prometheus its address */
export async function openPage(prometheus) {
  await bundle();
  const executablePath = process.env.CHROMIUM ?? (await run("which", ["chromium"]).catch(() => undefined))?.stdout.trim();
  if (!executablePath) throw new Error("Install chromium, or set CHROMIUM to its program.");
  // Scroll bars take room from tables and legends.
  const browser = await chromium.launch({ executablePath, ignoreDefaultArgs: ["--hide-scrollbars"], handleSIGINT: false, handleSIGTERM: false });
  atEnd(() => browser.close());
  const page = await browser.newPage({ locale: "en-US", timezoneId: "UTC" });
  page.on("pageerror", (error) => console.error(`The page has thrown ${error.stack}`));
  await page.goto(await serve(prometheus), { timeout: MAX_LOAD_MS });
  await page.waitForFunction(() => "draw" in globalThis, null, { timeout: MAX_LOAD_MS });
  return page;
}
