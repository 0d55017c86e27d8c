"""RabbitMQ. Publishers reach each member through the Service, and wait for a quorum queue's confirms."""

import socket
import uuid
from typing import Any

import pika  # type: ignore[import-not-found]

from .load import DEADLINE, Client, RefusalError
from .workload import PermanentError, Workload, client_for_each_endpoint

# Each fault gets a new queue, so that the state of an earlier one cannot affect it.
QUEUE = f"ledger-{uuid.uuid4().hex}"
# An unused queue expires after this many milliseconds, which outlasts a fault and the recovery from it.
QUEUE_ARGUMENTS = {"x-queue-type": "quorum", "x-expires": 15 * 60_000}


def connect(host: str) -> Any:
    return pika.BlockingConnection(pika.ConnectionParameters(host, socket_timeout=DEADLINE))


class Publisher:
    """pika has no public way to the server's properties, nor one to abort a connection."""

    def __init__(self) -> None:
        self.connection = connect("rabbitmq")
        self.socket = self.connection._impl._transport._sock
        self.channel = self.connection.channel()
        self.channel.confirm_delivery()

    def server(self) -> str:
        return str(self.connection._impl.server_properties["member"])

    def request(self, key: int) -> None:
        try:
            self.channel.basic_publish("", QUEUE, str(key), mandatory=True)
        except (pika.exceptions.NackError, pika.exceptions.UnroutableError) as error:
            raise RefusalError(repr(error)) from error

    def close(self) -> None:
        self.socket.shutdown(socket.SHUT_RDWR)


class Application(Workload):
    def clients(self) -> list[Client]:
        # A new queue's leader is the member that declares it, so each fault finds the leader there.
        with connect(self.members[0]) as connection:
            channel = connection.channel()
            channel.queue_declare(QUEUE, durable=True, arguments=QUEUE_ARGUMENTS)
        return client_for_each_endpoint(Publisher, len(self.members))

    def primary(self) -> str:
        """A new exchange exists only on one side of a split. rabbitmqctl would start an Erlang VM to tell."""
        name = uuid.uuid4().hex
        for member in self.members:
            try:
                with connect(member) as connection:
                    connection.channel().exchange_declare(name, passive=member != self.members[0])
            except pika.exceptions.ChannelClosedByBroker as error:
                raise PermanentError(
                    f"the cluster is split between {self.members[0]} and {member}"
                ) from error
        return ""

    def missing(self, keys: set[int]) -> set[int]:
        """It reads up to a message of its own, and acknowledges none, so that it can be repeated."""
        end, bodies = uuid.uuid4().bytes, set()
        with connect(self.members[0]) as connection:
            channel = connection.channel()
            channel.basic_qos(prefetch_count=65535)
            channel.basic_publish("", QUEUE, end)
            for _, _, body in channel.consume(QUEUE):
                if body == end:
                    return {key for key in keys if b"%d" % key not in bodies}
                bodies.add(body)
        raise AssertionError("the queue has cancelled its consumer")
