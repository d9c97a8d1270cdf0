package io.skep.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The package of the client alone, unpacked and started through a link, as a user would. */
@Tag("integration")
final class ClientPackageTest {
  private static final Set<String> ENTRIES = new HashSet<>();

  private static Path home = Path.of("");

  /** The PATH has only the tools that the launcher may use; BSD has them with the same options. */
  @BeforeAll
  static void unpack(@TempDir Path folder) throws IOException {
    home = folder;
    String script =
        """
        deploy/package/client/pack.sh target "$0/made/client" "$0/client.tar.gz"
        cd "$0"
        mkdir "my tools" bin
        tar -C "my tools" -xf client.tar.gz
        ln -s "../my tools/client/skep" bin/skep
        for tool in dirname readlink sed; do ln -s "$(command -v $tool)" bin; done
        """;
    Ran.of(List.of("sh", "-ec", script, home.toString())).orThrow();
    try (Stream<Path> files = Files.walk(home.resolve("my tools"))) {
      for (Path jar : files.filter(file -> file.toString().endsWith(".jar")).toList()) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
          zip.stream().map(ZipEntry::getName).forEach(ENTRIES::add);
        }
      }
    }
  }

  @Test
  void itHasNoNativePartAndNoLibraryOfTheDaemon() {
    assertThat(ENTRIES)
        .contains("io/skep/cli/Main.class")
        .noneMatch(name -> name.matches(".*\\.(so|dylib|jnilib|dll)"))
        .noneMatch(name -> name.matches("(org/(rocksdb|apache/(ratis|pekko))|com/sun/jna)/.*"));
  }

  @Test
  void itHasEveryClassThatACommandCanReach() throws IOException {
    Set<String> reached = new TreeSet<>(Set.of("io/skep/cli/Main"));
    ENTRIES.stream()
        .filter(name -> name.matches("io/skep/cli/.*\\.class"))
        .forEach(name -> reached.add(name.replace(".class", "")));
    Deque<String> open = new ArrayDeque<>(reached);
    while (!open.isEmpty()) {
      try (InputStream in = getClass().getResourceAsStream("/" + open.pop() + ".class")) {
        byte[] bytes = Objects.requireNonNull(in).readAllBytes();
        for (PoolEntry entry : ClassFile.of().parse(bytes).constantPool()) {
          if (entry instanceof ClassEntry type
              && reached.add(type.asInternalName())
              && type.asInternalName().startsWith("io/skep/")) {
            open.add(type.asInternalName());
          }
        }
      }
    }
    reached.removeIf(name -> name.matches("(\\[|javax?/).*"));
    assertThat(reached).hasSizeGreaterThan(500);
    assertThat(reached.stream().filter(name -> !ENTRIES.contains(name + ".class")))
        .as("classes whose library client-libraries.sh lacks")
        .isEmpty();
  }

  @Test
  void itReachesADaemonAtAUnixSocket(@TempDir Path data) throws IOException {
    try (LocalDaemon daemon = new LocalDaemon(data)) {
      daemon.init();
      daemon.create("web");
      daemon.awaitRunning(1);
      assertThat(skep("-H", daemon.host(), "ps").orThrow()).contains("web.1");
      assertThat(skep("backup", "-H", daemon.host(), "saved").orThrow()).contains("AGE-SECRET-KEY");
    }
  }

  @Test
  void itSaysWhatIsWrong() {
    assertThat(skep("ps", "-H", home + "/none.sock").err())
        .matches("skep: cannot connect to the Skep daemon at .*none.sock: No such file.*\n");
    assertThat(skep("restore", "saved").err()).contains("only the client");
    assertThat(skep().orThrow()).startsWith("Usage: skep");
  }

  /** The sh of macOS is bash in its POSIX mode. */
  private static Ran skep(String... arguments) {
    ProcessBuilder skep =
        new ProcessBuilder("bash", "--posix", "bin/skep").directory(home.toFile());
    skep.command().addAll(List.of(arguments));
    skep.environment().clear();
    skep.environment()
        .putAll(
            Map.of(
                "PATH", home.resolve("bin").toString(),
                "HOME", home.toString(),
                "JAVA_HOME", System.getProperty("java.home")));
    return Ran.of(skep);
  }
}
