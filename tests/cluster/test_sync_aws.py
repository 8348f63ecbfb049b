"""`konsulctl sync` and the aws-iam auth method, against Moto."""

import json
import pathlib
import shutil
import subprocess
import unittest

import test_sync
from harness import Api, wait_until
from secured import DENY, MANAGEMENT

MOTO = shutil.which("moto_server")
ECS = """
vpc = c("ec2").create_vpc(CidrBlock="10.0.0.0/16")["Vpc"]["VpcId"]
c("ec2").modify_vpc_attribute(VpcId=vpc, EnableDnsHostnames={"Value": True})
subnet = c("ec2").create_subnet(VpcId=vpc, CidrBlock="10.0.0.0/24")["Subnet"]["SubnetId"]
group = c("ec2").create_security_group(VpcId=vpc, GroupName="g", Description="g")["GroupId"]
c("ecs").create_cluster(clusterName="prod")
c("ecs").register_task_definition(family="web", networkMode="awsvpc", containerDefinitions=[
    {"name": "web", "image": "web", "memory": 10, "portMappings": [{"containerPort": 8080}]}])
c("ecs").run_task(cluster="prod", taskDefinition="web", count=2, launchType="FARGATE",
                  networkConfiguration={"awsvpcConfiguration": {
                      "subnets": [subnet], "securityGroups": [group]}})
"""
RDS = """
for name in range(105):
    c("rds").create_db_instance(DBInstanceIdentifier=f"db{name}", Engine="postgres",
                                DBInstanceClass="db.t3.micro")
c("rds").create_db_instance_read_replica(DBInstanceIdentifier="copy", SourceDBInstanceIdentifier="db0")
"""
LAMBDA = """
role = c("iam").create_role(RoleName="r", AssumeRolePolicyDocument="{}")["Role"]["Arn"]
for name in ("with_url", "without"):
    c("lambda").create_function(FunctionName=name, Role=role, PackageType="Image", Code={"ImageUri": "a"})
c("lambda").create_function_url_config(FunctionName="with_url", AuthType="NONE")
"""
CLOUD_MAP = """
c("servicediscovery").create_http_namespace(Name="n")
result = c("servicediscovery").list_namespaces()["Namespaces"][0]["Id"]
service = c("servicediscovery").create_service(Name="theirs", NamespaceId=result)["Service"]["Id"]
c("servicediscovery").register_instance(ServiceId=service, InstanceId="i", Attributes={
    "AWS_INSTANCE_IPV4": "10.0.0.1", "AWS_INSTANCE_PORT": "80"})
"""
CLOUD_MAP_PORTS = """
result = {each["Name"]: [one["Attributes"].get("AWS_INSTANCE_PORT")
                         for one in c("servicediscovery").list_instances(ServiceId=each["Id"])["Instances"]]
          for each in c("servicediscovery").list_services()["Services"]}
"""
USER = """
c("iam").create_user(UserName="web", Path="/apps/", Tags=[{"Key": "service", "Value": "shop"}])
c("iam").put_user_policy(UserName="web", PolicyName="p", PolicyDocument=json.dumps(
    {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}))
result = c("iam").create_access_key(UserName="web")["AccessKey"]
"""


@unittest.skipUnless(MOTO, "there is no moto_server on PATH")
class Aws(test_sync.SyncTest):
    def setUp(self):
        super().setUp()
        self.url = f"http://{self.host}:5000"
        self.environment(AWS_ENDPOINT_URL=self.url, AWS_ACCESS_KEY_ID="a", AWS_SECRET_ACCESS_KEY="b",
                         AWS_DEFAULT_REGION="eu-west-1", MOTO_LAMBDA_STUB_ECR="true")
        moto = subprocess.Popen([MOTO, "-H", self.host, "-p", "5000"],
                                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(moto.wait)
        self.addCleanup(moto.terminate)
        wait_until("Moto", lambda: Api(self.host, 5000).request("GET", "/moto-api/data.json").status == 200)

    def boto(self, code):
        return json.loads(
            subprocess.check_output(
                [
                    pathlib.Path(MOTO).resolve().with_name("python"),
                    "-c",
                    f"import json\nfrom boto3 import client as c\nresult = None\n{code}\n"
                    "print(json.dumps(result, default=str))",
                ]
            )
        )

    def sync(self, server, *words):
        output = self.ctl(server, "sync", *words, "-region=eu-west-1")
        self.assertIn(" 0 changes", self.ctl(server, "sync", *words, "-region=eu-west-1"))
        return output

    def test_ecs_lambda_and_rds(self):
        # Otherwise a task stops when it has been described.
        Api(self.host, 5000).request("POST", "/moto-api/state-manager/set-transition", json.dumps(
            {"model_name": "ecs::task", "transition": {"progression": "manual", "times": 100}}),
            {"Content-Type": "application/json"})
        self.boto(ECS + LAMBDA + RDS)
        server = self.single()
        self.sync(server, "aws-ecs", "prod")
        self.assertEqual([port for _, port in self.addresses(server, "web", "?passing")], [8080, 8080])
        self.assertIn("1 instances", self.sync(server, "aws-lambda"))
        self.assertIn("lambda-url", self.addresses(server, "with-url")[0][0])
        self.assertIn("106 instances", self.sync(server, "aws-rds"))
        self.assertTrue(self.addresses(server, "db0", "?tag=primary")[0][0].startswith("db0."))
        self.assertTrue(self.addresses(server, "db0", "?tag=replica")[0][0].startswith("copy."))

    def test_cloud_map_in_both_directions_has_no_loop(self):
        namespace, server = self.boto(CLOUD_MAP), self.single()
        self.local(
            server.api, "a", {"TTL": "1h", "Interval": None, "Status": "passing"}, Tags=["cloudmap"], Port=5
        )
        for _ in range(2):
            self.sync(server, "aws-cloudmap", namespace, "-tag=cloudmap")
            self.sync(server, "to-aws-cloudmap", namespace)
        self.assertEqual(self.boto(CLOUD_MAP_PORTS), {"theirs": ["80"], "db": ["5"]})
        self.assertEqual(
            self.addresses(server, "theirs") + self.addresses(server, "db"), [("10.0.0.1", 80), ("", 5)]
        )
        self.ctl(server, "sync", "aws-cloudmap", "ns-misspelt", "-region=eu-west-1", code=1)
        self.sync(server, "to-aws-cloudmap", namespace, "-purge")
        self.assertEqual(self.boto(CLOUD_MAP_PORTS), {"theirs": ["80"], "db": []})
        self.assertIn("1 changes", self.sync(server, "to-aws-cloudmap", namespace))
        server.api.request("PUT", "/v1/agent/check/fail/service:a")
        self.sync(server, "to-aws-cloudmap", namespace)
        self.assertEqual(self.boto(CLOUD_MAP_PORTS), {"theirs": ["80"], "db": []})
        # AWS refuses port 0 (consul-aws issue 8), though Moto does not.
        self.local(server.api, "b", {"TTL": "1h", "Interval": None, "Status": "passing"}, Tags=["cloudmap"])
        self.sync(server, "to-aws-cloudmap", namespace)
        self.assertEqual(self.boto(CLOUD_MAP_PORTS)["db"], [None])

    def test_iam_login(self):
        key = self.boto(USER)
        Api(self.host, 5000).request("POST", "/moto-api/reset-auth", b"0")  # now it verifies signatures
        server = self.single("-config-file=" + self.file("c.json", json.dumps({"acl": DENY})))
        api, sink = self.api(server, token=MANAGEMENT), pathlib.Path(self.directory, "token")
        config = {"BoundIAMPrincipalARNs": ["arn:aws:iam::123456789012:user/apps/*"], "STSEndpoint": self.url,
                  "IAMEndpoint": self.url, "EnableIAMEntityDetails": True, "IAMEntityTags": ["service"],
                  "ServerIDHeaderValue": "dc1"}
        wait_until("the method", lambda: api.call(
            "PUT", "/v1/acl/auth-method", {"Name": "aws", "Type": "aws-iam", "Config": config}))
        api.call(
            "PUT",
            "/v1/acl/binding-rule",
            {
                "AuthMethod": "aws",
                "BindType": "service",
                "BindName": "${entity_tags.service}",
                "Selector": "entity_name==web",
            },
        )

        def login(*words, code=0):
            return self.ctl(
                server,
                "login",
                "-method=aws",
                "-aws-auto-bearer-token",
                f"-token-sink-file={sink}",
                f"-aws-sts-endpoint={self.url}",
                f"-aws-iam-endpoint={self.url}",
                *words,
                code=code,
            )

        self.environment(AWS_ACCESS_KEY_ID=key["AccessKeyId"], AWS_SECRET_ACCESS_KEY=key["SecretAccessKey"])
        login("-aws-include-entity", "-aws-server-id-header-value=dc1")
        token = self.api(server, token=sink.read_text()).call("GET", "/v1/acl/token/self")
        self.assertEqual(token["ServiceIdentities"][0]["ServiceName"], "shop")
        self.assertIn("ServerID", login("-aws-include-entity", "-aws-server-id-header-value=dc2", code=1))
        self.assertIn("GetRole", login("-aws-server-id-header-value=dc1", code=1))
        api.call("PUT", "/v1/acl/auth-method/aws", {"Config": {
            **config, "BoundIAMPrincipalARNs": ["arn:aws:iam::123456789012:user/other/*"]}})
        self.assertIn("is not in", login("-aws-include-entity", "-aws-server-id-header-value=dc1", code=1))
        self.environment(AWS_SECRET_ACCESS_KEY="wrong")
        self.assertIn("returned 403", login("-aws-server-id-header-value=dc1", code=1))


if __name__ == "__main__":
    unittest.main()
