// For ClearIT: writes each line of its input to a topic, and prints each record of that topic.
const { createInterface } = require("node:readline");
const { Kafka, logLevel, Partitioners } = require("kafkajs");

const [servers, topic] = process.argv.slice(2);
const retry = { retries: 100, maxRetryTime: 1000 };
const kafka = new Kafka({ brokers: servers.split(","), logLevel: logLevel.NOTHING, retry });

async function main() {
  const consumer = kafka.consumer({ groupId: "kafkajs", maxWaitTimeInMs: 200, retry });
  consumer.on(consumer.events.CRASH, ({ payload }) => console.error("KafkaJS has crashed:", payload));
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => console.log(String(message.value)) });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, retry });
  await producer.connect();
  for await (const line of createInterface(process.stdin)) {
    await producer.send({ topic, messages: [{ key: line, value: line }] });
  }
  process.exit(0);
}

main();
