# Scrapes the three brokers of compose.yaml; a start for your own.
global: {scrape_interval: 5s, evaluation_interval: 5s}
rule_files: [/etc/prometheus/rules/*.rules.yml]
scrape_configs:
  - job_name: highwater # one job is one cluster
    static_configs:
      - targets: [broker-1:9404, broker-2:9404, broker-3:9404]
    # authorization: {credentials_file: FILE}   for a secured cluster: a copy of its highwater.http.metrics.token.file
