package dev.vez.systemtests.harness;

/** The clients that put a broker under load. */
public enum Clients {
  /** The Java client, with the {@link JobWorkload}. */
  JAVA,
  /** Clients of {@code fila.v1} and a script, with the {@link Workload}. */
  FILA
}
