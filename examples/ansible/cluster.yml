- name: Install the cluster software
  ansible.builtin.apt:
    name: [corosync, pacemaker, pacemaker-cli-utils, pcs, fence-agents, ipmitool]
    install_recommends: false
    update_cache: true

# Only a node without a configuration, or with exactly that of the package, counts as new.
- name: Find out whether the node is new
  ansible.builtin.shell: |
    file=/etc/corosync/corosync.conf
    test ! -e $file || dpkg-query --status corosync | grep -Fx " $file $(md5sum <$file | cut -c 1-32)"
  register: is_new
  changed_when: false
  failed_when: false

- name: Sort the nodes
  ansible.builtin.set_fact:
    new_nodes: "{{ new }}"
    # The node on which the cluster's commands run.
    admin_node: "{{ (groups.hotwarm | reject('in', new) | list + new) | first }}"
  vars:
    new: "{{ groups.hotwarm | map('extract', hostvars) | selectattr('is_new.rc', 'eq', 0) | map(attribute='inventory_hostname') | list }}"

- name: Prepare the new nodes
  when: is_new.rc == 0
  block:
    - name: Delete Debian's example cluster
      ansible.builtin.command: pcs cluster destroy

    - name: Set the password of hacluster
      ansible.builtin.command:
        cmd: chpasswd
        stdin: "hacluster:{{ hacluster_password }}"
      no_log: true

- name: Create the cluster
  when: admin_node in new_nodes
  block:
    - name: Log in to the nodes
      ansible.builtin.command:
        cmd: pcs host auth {{ item }} addr={{ hostvars[item].node_address }} -u hacluster
        stdin: "{{ hacluster_password }}"
      loop: "{{ groups.hotwarm }}"
      run_once: true
      no_log: true

    - name: Create and start the cluster
      ansible.builtin.command: >-
        pcs cluster setup {{ cluster_name | quote }} {{ groups.hotwarm | join(' ') }}
        totem token={{ corosync_token_ms }} token_coefficient=0 --start --wait
      run_once: true

- name: Start the cluster at boot
  ansible.builtin.systemd:
    name: "{{ item }}"
    enabled: true
  loop: [corosync, pacemaker]

- name: Set up fencing
  run_once: true
  delegate_to: "{{ admin_node }}"
  block:
    - name: Read the configuration
      ansible.builtin.command: cibadmin --query --scope resources
      register: resources
      changed_when: false

    - name: Create the fence devices
      ansible.builtin.command: >-
        pcs stonith create fence-{{ item }} fence_ipmilan ip={{ hostvars[item].ipmi_address }}
        password={{ ipmi_password | quote }} {{ ipmi_options | map('quote') | join(' ') }} pcmk_host_list={{ item }}
      loop: "{{ groups.hotwarm }}"
      when: ('name="pcmk_host_list" value="' ~ item ~ '"') not in resources.stdout
      no_log: true
