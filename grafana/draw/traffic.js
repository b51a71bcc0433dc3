// Topics, producers and consumers beyond those of the demo.
import kafkajs from "kafkajs";
import { atEnd } from "./processes.js";

/** @typedef {{topic: string, partitions: number, perSecond: number, replicas?: number, minIsr?: number, group?: string}} Load */

const VALUE = "x".repeat(200);

/**
 * Creates the topics, and writes and reads them until the recording ends. Returns the consumers by their groups.
 * @param {string[]} brokers @param {Load[]} loads
 */
export async function startTraffic(brokers, loads) {
  const kafka = new kafkajs.Kafka({ brokers, clientId: "recording", logLevel: kafkajs.logLevel.NOTHING, connectionTimeout: 10_000 });
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({
    timeout: 60_000,
    waitForLeaders: false,
    topics: loads.map(({ topic, partitions, replicas = 3, minIsr = 2 }) => ({
      topic,
      numPartitions: partitions,
      replicationFactor: replicas,
      configEntries: [{ name: "min.insync.replicas", value: String(minIsr) }],
    })),
  });
  await admin.disconnect();

  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner, allowAutoTopicCreation: false });
  await producer.connect();
  const sending = new Set();
  const timer = setInterval(() => {
    for (const { topic, perSecond } of loads.filter((load) => !sending.has(load.topic))) {
      sending.add(topic);
      // Writes fail while brokers are dead, which is what the recording is for.
      producer.send({ topic, messages: Array(perSecond).fill({ value: VALUE }) }).catch(() => {}).finally(() => sending.delete(topic));
    }
  }, 1000);
  atEnd(async () => clearInterval(timer));

  /** @type {Map<string, import("kafkajs").Consumer>} */
  const consumers = new Map();
  await Promise.all(loads.map(async ({ topic, group }) => {
    if (!group) return;
    const consumer = kafka.consumer({ groupId: group, allowAutoTopicCreation: false });
    consumers.set(group, consumer);
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({ eachBatch: async () => {} });
  }));
  return consumers;
}
