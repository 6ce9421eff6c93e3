# The steps of docs/start/install.md. README.md says how to run them.
- name: PostgreSQL with hotwarm
  hosts: hotwarm
  become: true
  gather_facts: false
  any_errors_fatal: true
  environment:
    DEBIAN_FRONTEND: noninteractive
    LC_ALL: C.UTF-8
  vars:
    has_database: "{{ resources.stdout is search('type=.pgsql.') }}"
  tasks:
    - name: Check the input
      ansible.builtin.assert:
        that:
          - hacluster_password is defined
          - ipmi_password is defined
          - query('fileglob', package_directory ~ '/hotwarm_*.deb') | length == 1
          - ansible_play_hosts | length == groups.hotwarm | length
          - removed_nodes | default([]) | intersect(groups.hotwarm) | length == 0
        fail_msg: >-
          Set hacluster_password and ipmi_password, put the packages of one build
          in {{ package_directory }}, take removed_nodes out of the hosts, and do not use --limit.
        quiet: true
      run_once: true

    - ansible.builtin.import_tasks: cluster.yml
    - ansible.builtin.import_tasks: database.yml
