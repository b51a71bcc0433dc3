"""The application: it books payments by writing them to a topic."""

from confluent_kafka import KafkaError, KafkaException, Message, Producer


class Payments:
    """Books each payment once, if it is idempotent. librdkafka's producer is not, unless it is told to be."""

    def __init__(self, servers: str, *, idempotent: bool) -> None:
        self._producer = Producer({"bootstrap.servers": servers, "enable.idempotence": idempotent})

    def book(self, payment: str) -> None:
        """Returns when the payment is stored."""
        results: list[KafkaError | None] = []

        def on_delivery(error: KafkaError | None, _: Message) -> None:
            results.append(error)

        self._producer.produce("payments", payment.encode(), on_delivery=on_delivery)
        self._producer.flush(30)
        if results != [None]:
            raise KafkaException(results[0] if results else "the payment is not stored after 30 s")
