// node kubelet.mjs CONTAINER_SCRIPT: stands in for a kubelet, in a folder that has `rootfs` and `token`. It runs each
// scheduled pod with the pod's own command, variables and volumes, at a new address, and reports its readiness probe.
// It writes the pods' names to `hosts`, and what it does to its output.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { api } from './kubernetes-api.mjs';

const HOST_IP = '10.8.0.1';
// For a pod that names no user, as OpenShift chooses it. The image does not know it.
const CHOSEN_ID = 1000680000;
const running = new Map();
const addresses = new Map();
let started = 0;

const ip = (words) => execFileSync('ip', words.split(' '));
const isOfJob = (pod) => pod.spec.restartPolicy === 'Never';

function connect(pod, number) {
    const { hostname, subdomain } = pod.spec;
    const address = `10.9.0.${number + 1}`;
    ip(`netns add pod${number}`);
    ip(`link add pod${number} master pods up type veth peer name eth0 netns pod${number}`);
    ip(`-n pod${number} address add ${address}/24 dev eth0`);
    ip(`-n pod${number} link set eth0 up`);
    if (hostname) addresses.set(hostname, `${address} ${hostname}.${subdomain}.default.svc.cluster.local ${hostname}\n`);
    writeFileSync('hosts', `127.0.0.1 localhost\n${[...addresses.values()].join('')}`.padEnd(4096, '\n'), { flag: 'r+' });
    return address;
}

// Such as status.hostIP or metadata.labels['a']. A missing label is empty.
function fieldOf(pod, { fieldPath }) {
    const [, part, field, key] = fieldPath.match(/^(\w+)\.(\w+)(?:\['(.+)'])?$/);
    const value = { ...pod, status: { hostIP: HOST_IP } }[part][field];
    return key ? (value[key] ?? '') : value;
}

// A claim's folder lasts as long as the claim, and the others as long as the pod. A pod gets at them only by its fsGroup.
async function folderOf(pod, volume) {
    const claim = volume.persistentVolumeClaim && (await api(`/persistentvolumeclaims/${volume.persistentVolumeClaim.claimName}`));
    const folder = resolve('volumes', claim ? claim.metadata.uid : `${pod.metadata.uid}-${volume.name}`);
    mkdirSync(claim ? `${folder}/lost+found` : folder, { recursive: true });
    if (volume.secret) {
        const { data } = await api(`/secrets/${volume.secret.secretName}`);
        Object.entries(data).forEach(([key, value]) => writeFileSync(`${folder}/${key}`, value, 'base64'));
    }
    for (const { path, fieldRef } of volume.downwardAPI?.items ?? []) {
        writeFileSync(`${folder}/${path}`, fieldOf(pod, fieldRef));
    }
    execFileSync('chgrp', ['-R', `${pod.spec.securityContext.fsGroup ?? CHOSEN_ID}`, folder]);
    execFileSync('chmod', ['-R', claim || volume.emptyDir ? 'g+rwX' : 'g+rX', folder]);
    return folder;
}

async function start(pod) {
    const { name, uid } = pod.metadata;
    const [container] = pod.spec.containers;
    const { runAsUser = CHOSEN_ID, runAsGroup = CHOSEN_ID } = pod.spec.securityContext;
    const number = ++started;
    const address = connect(pod, number);
    const options = ['-N', `pod${number}`, '-h', pod.spec.hostname ?? name, '-H', 'hosts', '-u', `${runAsUser}:${runAsGroup}`];
    for (const variable of container.env ?? []) {
        options.push('-e', `${variable.name}=${variable.value ?? fieldOf(pod, variable.valueFrom.fieldRef)}`);
    }
    for (const mount of container.volumeMounts) {
        mkdirSync(`rootfs${mount.mountPath}`, { recursive: true });
        options.push('-v', `${await folderOf(pod, pod.spec.volumes.find((each) => each.name === mount.name))}:${mount.mountPath}`);
    }
    const log = openSync(`${name}.log`, 'a');
    const child = spawn(process.argv[2], ['run', ...options, '-p', `${name}.pid`, 'rootfs', ...container.command], { stdio: ['ignore', log, log] });
    const state = { uid, number, address, container, options, isReady: false, ended: once(child, 'exit') };
    child.on('exit', (code) => {
        state.exitCode = code;
        console.log(running.get(name) === state && !isOfJob(pod) ? `CRASHED ${name}` : `stopped ${name} with ${code}`);
    });
    running.set(name, state);
    await api(`/pods/${name}/status`, { status: { podIP: address, podIPs: [{ ip: address }] } });
    console.log(`started ${name} at ${address}`);
}

async function stop(name, state) {
    running.delete(name);
    const others = [...running.values()];
    console.log(`stopping ${name} while ${others.filter((other) => !other.isReady).length} others are not ready`);
    const hook = state.container.lifecycle?.preStop.exec.command;
    if (hook) {
        const [code] = await once(spawn(process.argv[2], ['run', ...state.options, 'rootfs', ...hook], { stdio: 'inherit' }), 'exit');
        console.log(`the hook of ${name} ended with ${code}`);
    }
    process.kill(Number(readFileSync(`${name}.pid`, 'utf8')), 'SIGTERM');
    await state.ended;
    ip(`netns delete pod${state.number}`);
    await api(`/pods/${name}?gracePeriodSeconds=0`, undefined, 'DELETE');
}

async function endIfExited(name, state) {
    if (state.exitCode === undefined) return;
    running.delete(name);
    await api(`/pods/${name}/status`, { status: { phase: state.exitCode === 0 ? 'Succeeded' : 'Failed' } });
}

async function passes({ address, container, options }, { httpGet, exec, timeoutSeconds }) {
    if (exec) {
        const [code] = await once(spawn(process.argv[2], ['run', ...options, 'rootfs', ...exec.command]), 'exit');
        return code === 0;
    }
    const port = container.ports.find((each) => each.name === httpGet.port).containerPort;
    // As a kubelet does, this accepts any certificate.
    const request = { host: address, port, path: httpGet.path, rejectUnauthorized: false, signal: AbortSignal.timeout(timeoutSeconds * 1000) };
    return new Promise((answer) => {
        (httpGet.scheme === 'HTTPS' ? https : http)
            .get(request, (response) => answer(response.resume().statusCode === 200))
            .on('error', () => answer(false));
    });
}

async function probe(name, state) {
    const { livenessProbe, readinessProbe } = state.container;
    const isReady = (!livenessProbe || (await passes(state, livenessProbe))) && (await passes(state, readinessProbe));
    if (isReady !== state.isReady) {
        state.isReady = isReady;
        console.log(`${isReady ? 'ready' : 'not ready'} ${name}`);
        const condition = { type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: new Date().toISOString() };
        await api(`/pods/${name}/status`, { metadata: { uid: state.uid }, status: { phase: 'Running', conditions: [condition] } });
    }
}

for (;;) {
    const { items: pods } = await api('/pods');
    for (const pod of pods.filter((each) => each.spec.nodeName && !['Succeeded', 'Failed'].includes(each.status.phase))) {
        const { name, deletionTimestamp } = pod.metadata;
        const state = running.get(name);
        if (state && isOfJob(pod)) {
            await endIfExited(name, state);
        } else if (state) {
            await (deletionTimestamp ? stop(name, state) : probe(name, state));
        } else {
            await start(pod);
        }
    }
    await sleep(500);
}
