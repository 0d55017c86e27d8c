"""A web application behind Traefik, with a kept connection to each replica of Traefik, and with new ones."""

import http.client

from .load import DEADLINE, Client, RefusalError, Route
from .workload import Workload, client_for_each_endpoint


class Visitor:
    """Unlike a database's client, it gives up as soon as the response is late."""

    def __init__(self) -> None:
        self.connection = http.client.HTTPConnection("traefik", timeout=DEADLINE)

    def server(self) -> str:
        self.connection.request("GET", "/")
        response = self.connection.getresponse()
        body = response.read().decode()
        if response.status != http.HTTPStatus.OK:
            raise RefusalError(f"{response.status} {body}")
        return body

    def request(self, key: int) -> None:
        self.server()

    def close(self) -> None:
        self.connection.close()


class Application(Workload):
    def clients(self) -> list[Client]:
        return [*client_for_each_endpoint(Visitor, len(self.members)), Client(Route.NEW, Visitor)]
