import pytest
from confluent_kafka import Consumer

from payments import Payments


def test_the_bug_a_lost_response_books_a_payment_twice(kit):
    kit.call("POST", "/faults", api="PRODUCE", action="lose-response", first=1)

    Payments(kit.servers, idempotent=False).book("rent")

    assert kit.values("payments") == ["rent", "rent"]


def test_the_corrected_application_books_it_once(kit):
    fault = kit.call("POST", "/faults", api="PRODUCE", action="lose-response", first=1)

    Payments(kit.servers, idempotent=True).book("rent")

    assert kit.values("payments") == ["rent"]
    assert kit.call("GET", f"/faults/{fault['id']}")["hits"] == 1


@pytest.fixture(scope="module")
def accountant(running_kit):
    """One consumer for all tests that need one."""
    settings = {"bootstrap.servers": running_kit.servers, "group.id": "accounts", "auto.offset.reset": "earliest"}
    consumer = Consumer(settings)
    consumer.subscribe(["payments"])
    yield consumer
    consumer.close()


@pytest.mark.parametrize("move", ["/topics/payments/partitions/0/move-leader", "/groups/accounts/move-coordinator"])
def test_a_consumer_goes_on_after_a_move(kit, accountant, move):
    payments = Payments(kit.servers, idempotent=True)
    payments.book("rent")
    assert accountant.poll(30).value() == b"rent"

    kit.call("POST", move)
    payments.book("tax")

    assert accountant.poll(30).value() == b"tax"
