<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>hotwarm's link between two sites</short>
  <description>The nodes of a database's other site connect by TLS, for replication, full copies and moves.</description>
  <port protocol="tcp" port="7420"/>
</service>
