- name: Add and remove nodes
  when: admin_node not in new_nodes
  run_once: true
  delegate_to: "{{ admin_node }}"
  vars:
    # hotwarm nodes refuses until they are removed.
    remove_lost_nodes: |
      names={{ removed_nodes | default([]) | join(' ') | quote }}
      listed=$(corosync-cmapctl nodelist.node | awk '$1 ~ /[.]name$/ { print $4 }')
      online=$(crm_node --partition)
      has() { printf '%s\n' $1 | grep -Fqx "$2"; }
      for node in $names; do
        if has "$listed" "$node" && ! has "$online" "$node"; then
          pcs cluster node remove "$node" --skip-offline
        fi
      done
  block:
    - name: Log in to the new nodes
      ansible.builtin.command:
        cmd: pcs host auth {{ item }} addr={{ hostvars[item].node_address }} -u hacluster
        stdin: "{{ hacluster_password }}"
      loop: "{{ new_nodes }}"
      no_log: true

    # One script, because a loop of Ansible's goes on after a failure.
    - name: Add the new nodes, one at a time
      ansible.builtin.shell: |
        set -e
        {% for item in new_nodes %}
        pcs cluster node add {{ item | quote }} --enable --start --wait
        {{ remove_lost_nodes }}
        hotwarm nodes --timeout 86400
        {% endfor %}
      when: new_nodes | length > 0

    # Nodes that are online go last, each only when all others are ready. So the majority stays, also
    # after a failure or an interrupted run.
    - name: Remove former nodes
      ansible.builtin.shell: |
        set -e
        {{ remove_lost_nodes }}
        for node in $names; do
          if has "$listed" "$node" && has "$online" "$node"; then
            hotwarm nodes
            pcs node standby "$node" --wait
            pcs cluster node remove "$node"
          fi
        done
      when: removed_nodes | default([]) | length > 0
      register: removal
      changed_when: removal.stdout != ''

    - name: Delete their fence devices
      ansible.builtin.command: pcs stonith delete fence-{{ item }}
      loop: "{{ removed_nodes | default([]) }}"
      when: ('id="fence-' ~ item ~ '"') in resources.stdout

    - name: Adjust the database, and wait until it is ready
      ansible.builtin.command: hotwarm nodes --timeout {{ 86400 if new_nodes else 600 }} --output-as=json
      register: adjustment
      changed_when: adjustment.rc == 0 and (adjustment.stdout | from_json).nodes.changes | length > 0
