"""Registers a service and discovers it. With two arguments, logs in: AUTH_METHOD BEARER_TOKEN_FILE."""

import sys

import konsul

login = konsul.Login(sys.argv[1], bearer_token_file=sys.argv[2]) if len(sys.argv) == 3 else None
service: konsul.types.ServiceDefinition = {"Name": "example-web", "Address": "127.0.0.1", "Port": 8080}

with konsul.Client(login=login) as client, client.register(service):
    for event in client.health.watch_service("example-web", passing=True):
        for instance in event.value:
            print(f"healthy: {instance['Service']['Address']}:{instance['Service']['Port']}")
        if event.value:
            break
