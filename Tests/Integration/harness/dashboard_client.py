"""A client of the dashboard's HTTP server."""

import contextlib
import http.client
import json
import re

from polling import eventually


class Dashboard:
    def __init__(self, output):
        found = re.search(r"dashboard: (http://127\.0\.0\.1:(\d+)/#token=(\w+))", output)
        assert found, output
        self.url, self.port, self.token = found[1], int(found[2]), found[3]

    def request(self, method, path, **headers):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=20)) as connection:
            connection.request(method, path, headers={"Authorization": f"Bearer {self.token}", **headers})
            response = connection.getresponse()
            return response.status, response.read().decode()

    def json(self, method, path):
        def admitted():
            response = self.request(method, path)
            return response[0] != 429 and response

        status, body = eventually(admitted)
        assert status == 200, body
        return json.loads(body)

    def state(self):
        return self.json("GET", "/api/state")

    def act(self, name, action):
        self.json("POST", f"/api/processes/{name}/{action}")

    def processes(self):
        return {each["name"]: each["state"] for each in self.state()["control"]["processes"]}

    def roles(self):
        return {each["name"]: each["role"] for each in self.state()["store"]["masters"]}

    def wait_healthy(self):
        eventually(lambda: sorted(self.roles().values()) == ["follower", "follower", "leader"])
