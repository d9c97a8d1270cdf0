package io.skep.testbed.csi;

import io.skep.testbed.Machine;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the mounts of a folder in all mount namespaces of a host. The kernel is asked, because
 * plugins, engines and containers come and go without a word to the driver.
 */
final class MountTable {

  /** A mount as one process sees it; the pid is that inside the host. */
  record Entry(String pid, String mountId, String point, boolean writable) {}

  private MountTable() {}

  static List<Entry> of(Machine host, Path folder) {
    List<Entry> entries = new ArrayList<>();
    if (host.isOff()) {
      return entries;
    }
    try (DirectoryStream<Path> processes =
        Files.newDirectoryStream(host.root().resolve("proc"), "[0-9]*")) {
      for (Path process : processes) {
        for (String line : lines(process.resolve("mountinfo"))) {
          String[] columns = line.split(" ");
          if (List.of(columns[3].split("/")).contains(folder.getFileName().toString())) {
            String pid = process.getFileName().toString();
            entries.add(new Entry(pid, columns[0], columns[4], columns[5].startsWith("rw")));
          }
        }
      }
    } catch (IOException _) {
      return List.of(); // the host has just lost its power
    }
    return entries;
  }

  /** Whether a process has a file open on the mount, in a way that allows writing. */
  static boolean hasOpenForWriting(Machine host, Entry entry) {
    Path folder = host.root().resolve("proc").resolve(entry.pid()).resolve("fdinfo");
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(folder)) {
      for (Path descriptor : descriptors) {
        List<String> info = lines(descriptor);
        if (info.contains("mnt_id:\t" + entry.mountId())
            && info.stream().anyMatch(line -> line.matches("flags:\t\\d*[12]"))) {
          return true;
        }
      }
      return false;
    } catch (IOException | DirectoryIteratorException _) {
      return false; // the process has ended
    }
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException _) {
      return List.of(); // the process has ended
    }
  }
}
