# The servers of docs/start/install.md. Each host's name becomes the name of its node.
hotwarm:
  hosts:
    node1: {node_address: 10.77.0.1, ipmi_address: 10.77.1.1}
    node2: {node_address: 10.77.0.2, ipmi_address: 10.77.1.2}
    node3: {node_address: 10.77.0.3, ipmi_address: 10.77.1.3}
  vars:
    ansible_user: root
    ansible_pipelining: true
    # Former hosts, which are to leave the cluster.
    removed_nodes: []
    cluster_name: main
    # With --fast, this lets a node survive a freeze of 10 s. Without it, use 1000.
    corosync_token_ms: 15000
    # On the machine that runs Ansible: what packaging/deb has built.
    package_directory: /tmp/packages
    # Further parameters of fence_ipmilan.
    ipmi_options: [username=admin, lanplus=1]
    # Options of hotwarm setup.
    setup_options: [--address, 10.77.0.20, --fast]
    pg_hba_lines:
      - host app app 10.77.0.0/24 scram-sha-256
