# docker compose --file dist/compose.yaml up
#
# A broker with a noisy and a quiet tenant, and ten workers that they share:
#   http://localhost:5580  web console
#   http://localhost:3000  Grafana
#
# The first start builds the images, which takes a few minutes. `down --volumes` in place of `up` removes everything.

name: vez

services:
  broker:
    image: vez
    build:
      context: ..
      dockerfile: dist/Containerfile
    command: server --insecure # Only this machine can reach its ports.
    ports:
      - 127.0.0.1:5555:5555
      - 127.0.0.1:5580:5580
    volumes:
      - data:/data
    healthcheck:
      test: [CMD, bash, -c, "</dev/tcp/localhost/5555"]
      start_period: 1m
      interval: 2s

  # 900 jobs every 20 seconds: nearly all that the workers can do.
  noisy: &client
    image: vez-python
    build:
      context: ../clients/python
      dockerfile_inline: |
        FROM python:3-slim
        COPY . /client
        RUN pip install /client
    init: true
    environment:
      VEZ_ADDR: http://broker:5555
    depends_on:
      broker:
        condition: service_healthy
    command:
      - python
      - -c
      - |
        import time, vez
        client = vez.Client()
        client.declare_queue("jobs")
        while True:
            client.publish_all("jobs", [vez.Message("report", tenant="noisy")] * 900)
            time.sleep(20)

  # A job per second. It never waits behind the noisy tenant's jobs.
  quiet:
    <<: *client
    command:
      - python
      - -c
      - |
        import time, vez
        client = vez.Client()
        client.declare_queue("jobs")
        while True:
            client.publish("jobs", "invoice", tenant="quiet")
            time.sleep(1)

  worker:
    <<: *client
    command:
      - python
      - -c
      - |
        import time, vez
        client = vez.Client()
        client.declare_queue("jobs")
        client.consume("jobs", lambda job: time.sleep(0.2), concurrency=10)
        client.run()

  prometheus:
    image: prom/prometheus
    configs:
      - source: prometheus
        target: /etc/prometheus/prometheus.yml

  grafana:
    image: grafana/grafana
    ports:
      - 127.0.0.1:3000:3000
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Admin
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /dashboards/vez.json
    volumes:
      - ./src/main/monitoring/dashboard.json:/dashboards/vez.json:ro
    configs:
      - source: datasource
        target: /etc/grafana/provisioning/datasources/prometheus.yaml
      - source: dashboards
        target: /etc/grafana/provisioning/dashboards/vez.yaml

configs:
  prometheus:
    content: |
      global:
        scrape_interval: 5s
      scrape_configs:
        - job_name: vez
          static_configs:
            - targets: [broker:5580]
  datasource:
    content: |
      apiVersion: 1
      datasources:
        - name: Prometheus
          type: prometheus
          url: http://prometheus:9090
          isDefault: true
  dashboards:
    content: |
      apiVersion: 1
      providers:
        - name: Vez
          options:
            path: /dashboards

volumes:
  data:
