ringfence:
  inspector: on

jobs.webhook: http://127.0.0.1:${server.port}/receiver

server:
  address: 127.0.0.1
  port: 8080
  shutdown: graceful

spring:
  application.name: jobs
  sql.init.mode: always

management:
  endpoint.health:
    probes.enabled: true
    group.readiness.include: readinessState, ringfence
    show-details: always
  endpoints.web.exposure.include: health, metrics, prometheus
  tracing.sampling.probability: 1
  # Turn this on if you have a Zipkin server. Without one, the trace ids are still in the log and in the inspector.
  zipkin.tracing.export.enabled: false  # Spring Boot 3
  tracing.export.zipkin.enabled: false  # Spring Boot 4
