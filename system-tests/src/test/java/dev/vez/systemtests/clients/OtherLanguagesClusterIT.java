package dev.vez.systemtests.clients;

import java.util.List;
import org.junit.jupiter.api.Tag;

/** Runs the scenarios with a cluster. While nodes restart, these clients work at the same time. */
@Tag("long")
@Tag("rotation-1")
final class OtherLanguagesClusterIT extends ClusterClientsIT {

  @Override
  List<Language> languages() {
    return List.of(Language.PYTHON, Language.NODE, Language.GO);
  }
}
