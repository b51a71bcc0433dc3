// The application: it books payments by writing them to a topic.
import { Kafka, logLevel, Partitioners } from "kafkajs";

/**
 * Books a payment once, if it is idempotent. The producer of KafkaJS is not, unless it is told to be.
 *
 * @param {string} servers
 * @param {string} payment
 * @param {{idempotent: boolean}} options
 * @returns {Promise<void>} when the payment is stored
 */
export async function book(servers, payment, { idempotent }) {
  const kafka = new Kafka({ brokers: servers.split(","), logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ idempotent, createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  try {
    await producer.send({ topic: "payments", messages: [{ value: payment }] });
  } finally {
    await producer.disconnect();
  }
}
