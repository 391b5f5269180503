package dev.vez.benchmarks.suite;

import java.util.List;

/**
 * Software that some benchmarks need.
 *
 * @param description what is needed, and how to install it
 * @param check a command that succeeds if the software is installed
 */
record Requirement(String description, List<String> check) {

  static final Requirement NODE =
      of(
          "node, and: npm install --prefix clients/node",
          "node",
          "--eval",
          "require('../../clients/node')");

  static final Requirement BULLMQ =
      of(
          "node, and: npm install --prefix benchmarks/programs",
          "node",
          "--eval",
          "require('bullmq')");

  static final Requirement PYTHON =
      of(
          "python3, and: pip install grpcio protobuf",
          "python3",
          "-c",
          "import grpc, google.protobuf");

  static final Requirement CELERY =
      of(
          "python3, and: pip install celery packaging redis",
          "python3",
          "-c",
          "import celery, redis");

  static final Requirement GRAPHILE =
      of(
          "node, and: npm install --prefix benchmarks/programs",
          "node",
          "--eval",
          "require('graphile-worker'); require('pg')");

  static final Requirement POSTGRES =
      of(
          "postgresql (Debian or conda-forge)",
          "sh",
          "-c",
          "test -x \"$(pg_config --bindir)/initdb\"");

  static final Requirement GO = of("Go 1.22 or later", "go", "version");

  static final Requirement REDIS =
      of("redis-server (Debian or conda-forge)", "redis-server", "--version");

  static final Requirement RABBITMQ =
      of("rabbitmq-server (Debian or conda-forge)", "sh", "-c", "command -v rabbitmq-server");

  static Requirement of(String description, String... check) {
    return new Requirement(description, List.of(check));
  }
}
