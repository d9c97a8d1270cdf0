package io.skep.daemon.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NativeMemoryTest {
  private static Stream<String> mapping(String header, int anonymous, int swapped) {
    return Stream.of(
        header, "Anonymous:  " + anonymous + " kB", "Swap:  " + swapped + " kB", "VmFlags: rd");
  }

  @Test
  void dropsOnlyPagesThatTheirFilesStillHold() {
    Stream<String> smaps =
        Stream.of(
                mapping("a000-c000 r--p 0 fe:00 1   /opt/skep/daemon.jsa", 0, 0),
                mapping("1000-2000 rw-p 0 fe:00 1   /opt/skep/daemon.jsa", 0, 0),
                mapping("2000-3000 r--p 0 fe:00 2   /opt/jvm/libjvm.so", 4, 0),
                mapping("3000-4000 r--p 0 fe:00 2   /opt/jvm/libjvm.so", 0, 4),
                mapping("4000-5000 r--s 0 fe:00 3   /var/lib/skep/tree", 0, 0),
                mapping("5000-6000 r--p 0 00:00 0 ", 0, 0))
            .flatMap(lines -> lines);
    assertThat(NativeMemory.cleanMappings(smaps.iterator()))
        .containsExactly(new NativeMemory.Range(0xa000, 0x2000));
  }
}
