/* nginx' configuration; made for 1.22. */
#include "agents/balancer/balance.h"

static void write_upstream(const struct balance *balance, struct buf *text)
{
    buf_printf(text,
               "    upstream servers {\n"
               "        # All processes share the request counts.\n"
               "        zone servers 256k;\n"
               "%s",
               balance->leastconn ? "        least_conn;\n" : "");
    for (size_t i = 0; i < balance->backends.count; i++) {
        const struct backend *backend = &balance->backends.list[i];

        buf_printf(text, "        server ");
        balance_endpoint(text, backend, balance->backend_port);
        if (backend->weight == 0)
            buf_printf(text, " down;\n");
        else
            buf_printf(text,
                       " weight=%u max_conns=%u max_fails=1 fail_timeout=%s;\n",
                       backend->weight, balance->maxconn,
                       BALANCE_TIME(balance->check_interval_ms));
    }
    buf_printf(text, "    }\n");
}

static void write_server(const struct balance *balance, struct buf *text)
{
    buf_printf(
        text,
        "    server {\n"
        "        # On any address: nginx cannot listen on an address that "
        "another node has.\n"
        "        listen %u;\n"
        "        # Requests beyond what the backends may have at once get a "
        "503.\n"
        "        limit_conn all %zu;\n"
        "        limit_conn_status 503;\n"
        "        location / {\n"
        "            proxy_pass http://servers;\n"
        "            proxy_set_header Host $host;\n"
        "            proxy_http_version 1.1;\n"
        "            proxy_set_header Upgrade $http_upgrade;\n"
        "            proxy_set_header Connection $to_server;\n"
        "            proxy_connect_timeout %s;\n"
        "            # Pass on each part of an answer as soon as it arrives.\n"
        "            proxy_buffering off;\n"
        "            # A request that may already have been executed goes to "
        "another backend only\n"
        "            # if its method makes it safe to repeat.\n"
        "            proxy_next_upstream error timeout;\n"
        "        }\n"
        "    }\n",
        balance->port, balance->maxconn * balance->backends.count,
        BALANCE_TIME(balance->check_interval_ms / 2));
}

void nginx_write(const struct balance *balance, struct buf *text)
{
    buf_printf(
        text,
        "# ocf:hotwarm:balancer made this file for the resource %s, and "
        "replaces it when\n"
        "# the parameters change. To use your own file, copy this one and set "
        "configfile.\n"
        "\n"
        "user %s;\n"
        "pid %s;\n"
        "error_log stderr;\n"
        "worker_processes auto;\n"
        "# A replaced process may keep its open connections for this long.\n"
        "worker_shutdown_timeout %s;\n"
        "\n"
        "events {\n"
        "    worker_connections 8192;\n"
        "}\n"
        "\n"
        "http {\n"
        "    access_log off;\n"
        "    client_header_timeout 10s;\n"
        "    limit_conn_zone $server_port zone=all:1m;\n"
        "    # One connection for each request, unless it becomes a "
        "WebSocket.\n"
        "    map $http_upgrade $to_server {\n"
        "        \"\" close;\n"
        "        default upgrade;\n"
        "    }\n",
        balance->resource, balance->user, balance->pid_file,
        BALANCE_TIME(BALANCE_LINGER_MS));
    write_upstream(balance, text);
    write_server(balance, text);
    buf_printf(text, "}\n");
}
