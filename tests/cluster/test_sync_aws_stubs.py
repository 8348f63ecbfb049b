"""What Moto does not model of AWS: separate endpoints, partitions, quotas and database states."""

import json
import re
import time
import unittest
import urllib.parse

import mock_aws
import stubs
import test_sync
from harness import wait_until
from secured import DENY, MANAGEMENT


def signed(request):
    """The access key and the region."""
    return re.search(r"Credential=([^/]*)/\d+/([^/]*)/", request.headers["Authorization"]).groups()


def form(request):
    return dict(urllib.parse.parse_qsl(request.body.decode()))


def database(name, status="available", **fields):
    more = "".join(f"<{key}>{value}</{key}>" for key, value in fields.items())
    return (f"<DBInstance><DBInstanceIdentifier>{name}</DBInstanceIdentifier>{more}<DBInstanceStatus>{status}"
            f"</DBInstanceStatus><Endpoint><Address>{name}</Address><Port>1</Port></Endpoint></DBInstance>")


class AwsStubs(test_sync.SyncTest):
    def setUp(self):
        super().setUp()
        self.assumed = []
        self.sts = stubs.Web(self, self.host, self.respond_as_sts)
        self.environment(AWS_ACCESS_KEY_ID="a", AWS_SECRET_ACCESS_KEY="b", AWS_ENDPOINT_URL_STS=self.sts.url,
                         AWS_CONFIG_FILE=self.file("config", ""), AWS_PROFILE="",
                         AWS_SHARED_CREDENTIALS_FILE=self.file("credentials", ""))

    def respond_as_sts(self, request):
        fields = form(request)
        if fields["Action"] == "GetCallerIdentity":
            return mock_aws.IDENTITY.decode()
        self.assumed.append((signed(request)[0], fields["RoleArn"], fields.get("ExternalId")))
        return (f"<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>as-{fields['RoleArn']}"
                "</AccessKeyId><SecretAccessKey>s</SecretAccessKey></Credentials></AssumeRoleResult>"
                "</AssumeRoleResponse>")

    def sync(self, server, source, respond, code=0):
        url = stubs.Web(self, self.host, respond).url
        return self.ctl(server, "sync", source, "-region=r", f"-endpoint={url}", code=code)

    def test_rds_replicas_and_states(self):
        databases = "".join([
            database("second", ReadReplicaSourceDBInstanceIdentifier="first"),
            database("first", "backing-up", ReadReplicaSourceDBInstanceIdentifier="db"),
            database("db"),
            database("new", "upgrading", ReadReplicaSourceDBInstanceIdentifier="db"),
            database("standby", ReplicaMode="mounted", ReadReplicaSourceDBInstanceIdentifier="db"),
            database("far", ReadReplicaSourceDBInstanceIdentifier="arn:aws:rds:other:1:db:shop"),
            database("near", ReadReplicaSourceDBClusterIdentifier="shop")])

        def respond(request):
            action = form(request)["Action"]
            if not action.startswith("Describe"):
                return 400, "InvalidAction"
            return f"<R><{action}Result><DBInstances>{databases}</DBInstances></{action}Result></R>"
        server = self.single()
        self.sync(server, "aws-rds", respond)
        self.assertEqual(len(self.addresses(server, "db")), 5)
        self.assertEqual(self.addresses(server, "db", "?passing&tag=replica"), [("first", 1), ("second", 1)])
        self.assertEqual(self.addresses(server, "db", "?tag=primary"), [("db", 1)])
        self.assertEqual(self.addresses(server, "shop", "?tag=replica"), [("far", 1), ("near", 1)])
        self.environment(AWS_ENDPOINT_URL_STS="", AWS_ENDPOINT_URL="")
        self.assertIn("AWS_ENDPOINT_URL_STS", self.sync(server, "aws-rds", respond, code=1))

    def test_lambda_calls_are_paced(self):
        functions = {"Functions": [{"FunctionName": name} for name in "abcd"], "FunctionUrlConfigs": []}
        server = self.single()
        start = time.monotonic()
        self.sync(server, "aws-lambda", lambda _: functions)
        self.assertGreater(time.monotonic() - start, 0.8)

    def test_a_profile_assumes_its_role(self):
        self.file("credentials", "[default]\naws_access_key_id=own\naws_secret_access_key=s\n")
        self.file("config", "[default]\nrole_arn=one\nsource_profile=default\n"
                            "[profile near]\nrole_arn=two\nsource_profile=default\n"
                            "[profile far]\nrole_arn=three\nsource_profile=near\nexternal_id=x\n"
                            "[profile loop]\nrole_arn=a\nsource_profile=loop\n"
                            "[profile sso]\nsso_account_id=1\n")
        server, keys = self.single(), []

        def respond(request):
            keys.append(signed(request)[0])
            return {"Functions": []}
        for profile in ("", "far"):
            self.environment(AWS_ACCESS_KEY_ID="", AWS_PROFILE=profile)
            self.sync(server, "aws-lambda", respond)
        self.assertEqual(keys, ["as-one", "as-three"])
        self.assertEqual(self.assumed, [("own", "one", None), ("own", "two", None), ("as-two", "three", "x")])
        for profile, error in (("loop", "source_profile"), ("sso", "sso_account_id"),
                               ("fra", "does not exist")):
            self.environment(AWS_PROFILE=profile)
            self.assertIn(error, self.sync(server, "aws-lambda", respond, code=1))

    def test_a_login_signs_for_the_partition(self):
        regions = []

        def respond_as_iam(request):
            regions.append(signed(request)[1])
            return (f"<GetRoleResponse><GetRoleResult><Role><RoleId>AROA1</RoleId><Arn>{mock_aws.ROLE}</Arn>"
                    "</Role></GetRoleResult></GetRoleResponse>")
        iam = stubs.Web(self, self.host, respond_as_iam)
        server = self.single("-config-file=" + self.file("c.json", json.dumps({"acl": DENY})))
        api = self.api(server, token=MANAGEMENT)
        wait_until("the method", lambda: api.call("PUT", "/v1/acl/auth-method", {
            "Name": "aws", "Type": "aws-iam", "Config": {
                "BoundIAMPrincipalARNs": [mock_aws.ROLE], "EnableIAMEntityDetails": True,
                "STSEndpoint": self.sts.url, "IAMEndpoint": iam.url}}))
        api.call("PUT", "/v1/acl/binding-rule", {"AuthMethod": "aws", "BindType": "service", "BindName": "a"})
        for region in ("eu-west-1", "us-gov-east-1", "cn-northwest-1", "eusc-de-east-1"):
            self.environment(AWS_REGION=region)
            self.ctl(server, "login", "-method=aws", "-aws-auto-bearer-token", "-aws-include-entity",
                     f"-token-sink-file={self.directory}/{region}", f"-aws-sts-endpoint={self.sts.url}",
                     f"-aws-iam-endpoint={iam.url}")
        self.assertEqual(regions, ["us-east-1", "us-gov-west-1", "cn-north-1", "eusc-de-east-1"])


if __name__ == "__main__":
    unittest.main()
