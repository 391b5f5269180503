package dev.vez.app.server;

import dev.vez.domain.id.GroupId;
import dev.vez.ports.runtime.ClockOffsetStore;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.NodeFiles;
import dev.vez.ports.storage.ReplicaList;
import dev.vez.ports.storage.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * Keeps the clock offsets, the machine version and the list of replicas in a data folder. The files
 * about named groups are next to the stores, so a restore or a rebuild moves them all with one
 * rename.
 *
 * @param stores parent of the group folders
 */
record DiskNodeFiles(Path dataFolder, Path stores) implements NodeFiles {

  @Override
  public ClockOffsetStore clockOffset(int group) {
    return new ClockOffsetFile(offsetFile(group));
  }

  @Override
  public void deleteClockOffset(int group) {
    try {
      Files.deleteIfExists(offsetFile(group));
    } catch (IOException e) {
      throw new StoreException("Cannot delete " + offsetFile(group), e);
    }
  }

  private Path offsetFile(int group) {
    return group == GroupId.DEFAULT.number()
        ? dataFolder.resolve(ClockOffsetFile.NAME)
        : stores.resolve(ClockOffsetFile.NAME + "-" + group);
  }

  @Override
  public ReplicaList loadReplicas() {
    try {
      return parse(Files.readString(listFile(), StandardCharsets.ISO_8859_1));
    } catch (NoSuchFileException noGroups) {
      return ReplicaList.EMPTY;
    } catch (IOException e) {
      throw new StoreException("Cannot read " + listFile(), e);
    }
  }

  private ReplicaList parse(String all) {
    String text = all.substring(0, all.lastIndexOf('\n', all.length() - 2) + 1);
    if (text.isEmpty() || !all.equals(withChecksum(text))) {
      throw new DamagedStoreException("The list of replicas in " + listFile() + " is damaged");
    }
    List<String[]> lines = text.lines().map(line -> line.split(" ", -1)).toList();
    return new ReplicaList(
        Long.parseLong(lines.getFirst()[1]),
        lines.stream().skip(1).map(DiskNodeFiles::replica).toList());
  }

  private static ReplicaList.Replica replica(String[] fields) {
    return new ReplicaList.Replica(
        Integer.parseInt(fields[1]),
        Long.parseLong(fields[2]),
        ReplicaList.State.valueOf(fields[3]));
  }

  @Override
  public void saveReplicas(ReplicaList list) {
    String replicas =
        list.replicas().stream()
            .map(each -> "replica " + each.group() + " " + each.since() + " " + each.state() + "\n")
            .collect(Collectors.joining());
    try {
      IdentityFile.replace(
          listFile(), withChecksum("directory " + list.directoryIndex() + "\n" + replicas));
    } catch (IOException e) {
      throw new StoreException("Cannot write " + listFile(), e);
    }
  }

  @Override
  public void recordMachineVersion(int version) {
    try {
      VersionFile.raise(dataFolder, version);
    } catch (IOException e) {
      throw new StoreException("Cannot write " + dataFolder.resolve(VersionFile.NAME), e);
    }
  }

  private static String withChecksum(String text) {
    CRC32C checksum = new CRC32C();
    checksum.update(text.getBytes(StandardCharsets.ISO_8859_1));
    return text + "crc32c " + checksum.getValue() + "\n";
  }

  private Path listFile() {
    return stores.resolve("replicas");
  }
}
