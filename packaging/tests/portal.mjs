// node portal.mjs PORT: a stand-in for the portal of Maven Central on 127.0.0.1, after its pages on the publisher's API
// and on the requirements. In the working directory it reads tls/, the user token in portal/token, and the keyring
// portal/keyserver. It lists requests in portal/requests, and copies what is published to portal/published.
// A file portal/lose-ACTION makes it carry out one such request without an answer.
import { spawnSync } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { appendFileSync, cpSync, existsSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { buffer } from 'node:stream/consumers';

const namespace = 'io.highwater';
const requiredInPom = ['name', 'description', 'url', 'licenses license name', 'developers developer name', 'scm url', 'scm connection'];
/** @type {Map<string, {name: string, folder: string, states: string[], errors: string[]}>} The first state is the present one. */
const deployments = new Map();

/** @param {string} xml @param {string} path the names of nested elements */
function textOf(xml, path) {
    return path.split(' ').reduce((outer, name) => {
        const children = [...outer.matchAll(/<([\w.]+)(?: [^>]*)?>(.*?)<\/\1>/gs)];
        return children.find((child) => child[1] === name)?.[2].trim() ?? '';
    }, xml);
}

/** @param {string} folder @param {string} file @returns {Generator<string>} */
function* faultsOfFile(folder, file) {
    const path = `${folder}/${file}`;
    for (const sum of ['md5', 'sha1']) {
        const expected = createHash(sum).update(readFileSync(path)).digest('hex');
        if (!existsSync(`${path}.${sum}`) || readFileSync(`${path}.${sum}`, 'utf8') !== expected) {
            yield `Missing or invalid ${sum} checksum for file: ${file}`;
        }
    }
    if (spawnSync('gpg', ['--homedir', 'portal/keyserver', '--no-autostart', '--verify', `${path}.asc`, path]).status !== 0) {
        yield `Invalid signature for file: ${file}.asc, or its public key is on no key server`;
    }
}

/** @param {string} folder @param {string} pom @returns {Generator<string>} */
function* faultsOfComponent(folder, pom) {
    const project = textOf(readFileSync(`${folder}/${pom}`, 'utf8'), 'project');
    const [group, artifact, version] = ['groupId', 'artifactId', 'version'].map((name) => textOf(project, name));
    const base = `${group.replaceAll('.', '/')}/${artifact}/${version}/${artifact}-${version}`;
    if (pom !== `${base}.pom`) yield `The path ${pom} does not match its coordinates`;
    if (group !== namespace) yield `Namespace '${group}' is not allowed`;
    if (version.endsWith('-SNAPSHOT')) yield 'The version cannot be a SNAPSHOT';
    if (existsSync(`portal/published/${pom}`)) yield `Component ${artifact}@${version} already exists`;
    if ([...deployments.values()].some((other) => other.states[0] === 'PUBLISHING')) yield 'Being published in another deployment';
    yield* requiredInPom.filter((path) => !textOf(project, path)).map((path) => `${pom} lacks ${path}`);
    if (textOf(project, 'packaging') !== 'pom') {
        const jars = ['.jar', '-sources.jar', '-javadoc.jar'].map((suffix) => base + suffix);
        yield* jars.filter((jar) => !existsSync(`${folder}/${jar}`)).map((jar) => `${jar} must be provided`);
    }
}

/** @param {string} folder @returns {Generator<string>} */
function* faultsOfBundle(folder) {
    if (spawnSync('unzip', ['-q', `${folder}.zip`, '-d', folder]).status !== 0) return yield 'The bundle is no archive';
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => statSync(`${folder}/${file}`).isFile());
    const poms = files.filter((file) => file.endsWith('.pom'));
    for (const file of files) {
        if (!poms.some((pom) => file.startsWith(pom.slice(0, -'.pom'.length)))) yield `${file} belongs to no pom`;
        if (!/\.(asc|md5|sha1|sha256|sha512)$/.test(file)) yield* faultsOfFile(folder, file);
    }
    for (const pom of poms) yield* faultsOfComponent(folder, pom);
}

/** @typedef {[status: number, body?: string | object]} Answer */
/** @type {Record<string, (url: URL, body: Response) => Answer | Promise<Answer>>} */
const routes = {
    'GET published'({ searchParams }) {
        const [group, name, version] = ['namespace', 'name', 'version'].map((key) => searchParams.get(key));
        if (group !== namespace || !name || !version) return [400];
        return [200, { published: existsSync(`portal/published/${group.replaceAll('.', '/')}/${name}/${version}`) }];
    },
    async 'POST upload'({ searchParams }, body) {
        const bundle = (await body.formData()).get('bundle');
        if (!(bundle instanceof Blob) || bundle.type !== 'application/octet-stream') return [400];
        const id = randomUUID();
        const folder = `portal/${id}`;
        writeFileSync(`${folder}.zip`, Buffer.from(await bundle.arrayBuffer()));
        const errors = [...faultsOfBundle(folder)];
        const valid = searchParams.get('publishingType') === 'AUTOMATIC' ? ['PUBLISHING', 'PUBLISHED'] : ['VALIDATED'];
        const states = ['VALIDATING', ...(errors.length > 0 ? ['FAILED'] : valid)];
        deployments.set(id, { name: searchParams.get('name') ?? bundle.name, folder, states, errors });
        return [201, id];
    },
    'POST status'({ searchParams }) {
        const deploymentId = searchParams.get('id') ?? '';
        const deployment = deployments.get(deploymentId);
        if (!deployment) return [404];
        const { name, folder, states, errors } = deployment;
        const deploymentState = states.length > 1 ? states.shift() : states[0];
        if (deploymentState === 'PUBLISHED') cpSync(folder, 'portal/published', { recursive: true });
        return [200, { deploymentId, deploymentName: name, deploymentState, errors: deploymentState === 'FAILED' ? { common: errors } : {} }];
    },
    'POST deployment'({ pathname }) {
        const deployment = deployments.get(pathname.split('/')[5]);
        if (!deployment) return [404];
        if (deployment.states[0] !== 'VALIDATED') return [400];
        deployment.states = ['PUBLISHING', 'PUBLISHED'];
        return [204];
    },
};

/** @param {string} fault */
function isStaged(fault) {
    const staged = existsSync(`portal/${fault}`);
    rmSync(`portal/${fault}`, { force: true });
    return staged;
}

createServer({ key: readFileSync('tls/tls.key'), cert: readFileSync('tls/tls.crt') }, async (request, response) => {
    const url = new URL(request.url ?? '', 'https://localhost');
    const action = /^\/api\/v1\/publisher\/(\w+)/.exec(url.pathname)?.[1];
    const route = routes[`${request.method} ${action}`] ?? (() => [404]);
    const body = new Response(await buffer(request), { headers: { 'content-type': request.headers['content-type'] ?? '' } });
    const known = request.headers.authorization === `Bearer ${readFileSync('portal/token').toString('base64')}`;
    appendFileSync('portal/requests', `${request.method} ${action}\n`);
    const [status, answer = ''] = !known ? [401] : await route(url, body);
    if (isStaged(`lose-${action}`)) {
        response.destroy();
    } else {
        response.writeHead(status).end(typeof answer === 'string' ? answer : JSON.stringify(answer));
    }
}).listen(Number(process.argv[2]), '127.0.0.1', () => console.log('listening'));
