// node node-module.mjs TAG MODE: starts a container with Testcontainers for Node, prints its id and its address for
// clients, and leaves it running. MODE is default, kraft or sasl.
import { readFileSync } from 'node:fs';
import { KafkaContainer } from '@testcontainers/kafka';
import { getContainerRuntimeClient } from 'testcontainers';

// The module's shell runs the start script as soon as its name exists. If Docker still writes it, the container ends
// with "Text file busy", before any code of the image has run. So the shell rests during the copy.
const { container: engine } = await getContainerRuntimeClient();
const putArchive = engine.putArchive.bind(engine);
engine.putArchive = async (container, ...rest) => {
    const isRunning = (await container.inspect()).State.Running;
    if (isRunning) await container.pause();
    await putArchive(container, ...rest);
    if (isRunning) await container.unpause();
};

const [tag, mode] = process.argv.slice(2);
const kafka = new KafkaContainer(`highwater/highwater:${tag}`).withStartupTimeout(240_000);
if (mode === 'kraft') {
    kafka.withKraft();
} else if (mode === 'sasl') {
    kafka.withSaslSslListener({
        port: 9096,
        sasl: { mechanism: 'SCRAM-SHA-512', user: { name: 'alice', password: 'secret' } },
        keystore: { content: readFileSync('keystore.pfx'), passphrase: 'secret' },
    });
}

const started = await kafka.start();
process.stdout.write(`${started.getId()} ${started.getHost()}:${started.getMappedPort(9093)}\n`, () => process.exit(0));
