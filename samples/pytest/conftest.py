"""Starts the test kit once, and clears it before each test. HIGHWATER names the launcher if it is not on the PATH."""

import json
import os
import subprocess
import urllib.error
import urllib.request

import pytest


class Kit:
    def __init__(self, ready):
        self.url = ready["url"]
        self.servers = ready["bootstrapServers"]

    def call(self, method, path, **body):
        request = urllib.request.Request(self.url + path, json.dumps(body).encode(), method=method)
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as response:
                return json.load(response)
        except urllib.error.HTTPError as refusal:
            raise AssertionError(json.load(refusal)["error"]) from None

    def values(self, topic):
        return [record["value"] for record in self.call("GET", f"/topics/{topic}/records")["records"]]


@pytest.fixture(scope="session")
def running_kit():
    launcher = os.environ.get("HIGHWATER", "highwater")
    options = ["--brokers", "3", "--topic", "payments", "--base-port", "0", "--http-port", "0"]
    with subprocess.Popen([launcher, "testkit", *options], stdout=subprocess.PIPE) as process:
        try:
            ready = process.stdout.readline()
            assert ready, "the test kit has not started: see its standard error"
            yield Kit(json.loads(ready))
        finally:
            process.terminate()


@pytest.fixture
def kit(running_kit):
    running_kit.call("POST", "/clear")
    return running_kit
