// node forward.mjs HOST:PORT=SERVICE...: stands in for node ports and for `kubectl port-forward`, in a folder that has
// `token`. Each connection goes to the pod and port that the Service selects at that time.
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { api } from './kubernetes-api.mjs';

async function forward(client, name) {
    const { spec } = await api(`/services/${name}`);
    const selector = Object.entries(spec.selector).map((label) => label.join('='));
    const { items: pods } = await api(`/pods?labelSelector=${encodeURIComponent(selector.join(','))}`);
    const pod = pods[Math.floor(Math.random() * pods.length)];
    const { containerPort } = pod.spec.containers[0].ports.find((port) => port.name === spec.ports[0].targetPort);
    await pipeline(client, connect(containerPort, pod.status.podIP), client);
}

for (const rule of process.argv.slice(2)) {
    const [host, port, service] = rule.split(/[:=]/);
    createServer((client) => {
        const close = () => client.destroy();
        client.on('error', close);
        forward(client, service).catch(close);
    }).listen(Number(port), host);
}
