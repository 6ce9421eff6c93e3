- name: List the installed packages
  ansible.builtin.package_facts:
    manager: apt

- name: Install hotwarm
  when: "'hotwarm-resource-agents' not in ansible_facts.packages"
  vars:
    files: "{{ query('fileglob', package_directory ~ '/hotwarm*.deb') }}"
  block:
    - name: Copy hotwarm's packages
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: /var/cache/apt/archives/
        mode: "0644"
      loop: "{{ files }}"

    # The module apt takes only one file, and these depend on each other.
    - name: Install hotwarm's packages
      ansible.builtin.command:
        cmd: apt-get install -y ./{{ files | map('basename') | join(' ./') }}
        chdir: /var/cache/apt/archives

- name: Install PostgreSQL
  ansible.builtin.apt:
    name: [postgresql, nftables]

# Once the database exists, only the cluster may stop its servers.
- name: Leave the server to Pacemaker
  ansible.builtin.systemd:
    name: postgresql
    enabled: false
    state: "{{ omit if has_database and is_new.rc != 0 else 'stopped' }}"

- name: List PostgreSQL's instances
  ansible.builtin.command: pg_lsclusters --no-header
  register: instances
  changed_when: false
  failed_when: instances.stdout_lines | length != 1

- name: Let the applications in
  ansible.builtin.lineinfile:
    path: /etc/postgresql/{{ instances.stdout.split()[:2] | join('/') }}/pg_hba.conf
    line: "{{ item }}"
  loop: "{{ pg_hba_lines }}"
  register: access

- name: Reload a running server
  ansible.builtin.systemd:
    name: postgresql
    state: reloaded
  when: access is changed and 'online' in instances.stdout

- ansible.builtin.import_tasks: nodes.yml

- name: Create the database, and wait until it is ready
  ansible.builtin.command: hotwarm setup pgsql {{ setup_options | map('quote') | join(' ') }} --apply --output-as=json
  register: database
  changed_when: database.rc == 0 and (database.stdout | from_json).setup.lines | length > 0
  when: not has_database
  run_once: true
