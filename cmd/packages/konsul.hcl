# Read by the service, with all other .hcl, .json and .yaml files of this directory.
# `konsul validate /etc/konsul.d` says what is wrong; `systemctl reload konsul` has changes count.

data_dir = "/var/lib/konsul"

# A server that is a cluster of its own. Of three servers each says bootstrap_expect = 3 and names the
# others in retry_join. An agent on any other machine has only retry_join.
server           = true
bootstrap_expect = 1

# Where others reach this machine: an address, an interface, or a template such as
# "{{ GetPrivateIP }}". As it is, nobody but this machine does.
# bind_addr = "{{ GetPrivateIP }}"
# retry_join = ["db1.example", "10.0.0.3"]

# The web UI, at http://127.0.0.1:8500/ui/.
# ui_config { enabled = true }

# To federate, name servers of another datacenter. Servers of all datacenters must reach each other on
# ports 8300 (TCP) and 8302 (UDP and TCP). `ports { serf_wan = -1 }` closes 8302.
# datacenter     = "dc2"
# retry_join_wan = ["10.1.0.1", "10.1.0.2"]

# TLS, gossip encryption and default-deny ACLs for a new cluster: `secure` on the first server. Other
# nodes set a join token from its /var/lib/konsul/secure instead of server and bootstrap_expect.
# secure     = true
# join_token = "/etc/konsul.d/agent-join.token"
