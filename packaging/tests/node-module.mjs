// node node-module.mjs TAG MODE FOLDER: lets Testcontainers for Node prepare a container, without a container engine.
// Writes the module's variables, command, files and start script to FOLDER. MODE is default, kraft or sasl.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { KafkaContainer } from '@testcontainers/kafka';

const [tag, mode, folder] = process.argv.slice(2);
const kafka = new KafkaContainer(`highwater/highwater:${tag}`);
if (mode === 'kraft') {
    kafka.withKraft();
} else if (mode === 'sasl') {
    kafka.withSaslSslListener({
        port: 9096,
        sasl: { mechanism: 'SCRAM-SHA-512', user: { name: 'alice', password: 'secret' } },
        keystore: { content: readFileSync('keystore.pfx'), passphrase: 'secret' },
    });
}

function save({ target, content }) {
    mkdirSync(dirname(folder + target), { recursive: true });
    writeFileSync(folder + target, content, { mode: 0o777 });
}

await kafka.beforeContainerCreated();
kafka.contentsToCopy.forEach(save);
save({ target: '/variables', content: Object.entries(kafka.environment).map((pair) => `${pair.join('=')}\n`).join('') });
save({ target: '/command', content: [...kafka.createOpts.Entrypoint, ...kafka.createOpts.Cmd].join('\n') });
await kafka.containerStarted(
    {
        getHost: () => 'localhost',
        getMappedPort: (port) => port,
        // After the start script, the module would look for a container engine.
        copyContentToContainer(files) {
            files.forEach(save);
            process.exit(0);
        },
    },
    { hostname: 'localhost' },
);
