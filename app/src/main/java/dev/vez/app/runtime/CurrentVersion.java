package dev.vez.app.runtime;

import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.BuildVersion;
import dev.vez.ports.peers.ProgramVersion;

/** The version of this program, which nodes, backups and the CLI use to check compatibility. */
public final class CurrentVersion {

  /** The release, and the machine versions that it supports. */
  public static final ProgramVersion VERSION =
      new ProgramVersion(BuildVersion.text(), MachineVersion.FIRST, MachineVersion.NEWEST);

  private CurrentVersion() {}
}
