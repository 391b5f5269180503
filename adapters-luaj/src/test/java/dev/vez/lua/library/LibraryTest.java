package dev.vez.lua.library;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.lua.vm.Meter;
import dev.vez.lua.vm.TableValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LibraryTest {

  /** Otherwise, {@code pairs(_G)} would return another order on each node. */
  @Test
  void shouldNotDependOnTheOrderOfAddedTables() {
    assertThat(globals("a", "b", "c")).isEqualTo(globals("c", "a", "b")).hasSizeGreaterThan(3);
  }

  private static List<String> globals(String... added) {
    Map<String, TableValue> tables = new LinkedHashMap<>();
    for (String name : added) {
      tables.put(name, new TableBuilder().build());
    }
    TableValue globals =
        new Library(tables).newGlobals(new Meter(Long.MAX_VALUE, "", Long.MAX_VALUE, ""));
    List<String> names = new ArrayList<>();
    for (int at = globals.firstPosition(); at >= 0; at = globals.positionAfter(globals.keyAt(at))) {
      names.add(globals.keyAt(at).toString());
    }
    return names;
  }
}
