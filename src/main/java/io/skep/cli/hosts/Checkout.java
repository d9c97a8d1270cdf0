package io.skep.cli.hosts;

import io.skep.cli.client.CommandFailed;
import io.skep.external.files.Directories;
import io.skep.model.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The source checkout that this command runs from, which can build the Debian package. */
record Checkout(Path root) {
  private static final List<String> SOURCES =
      List.of(
          "pom.xml",
          "skep",
          "src/main",
          "deploy/launcher",
          "deploy/package",
          "deploy/skep.service",
          "deploy/example/https/compose.yaml");

  /** Returns the checkout that the launcher script passed; empty for an installed command. */
  static Optional<Checkout> fromLauncher() {
    return Optional.ofNullable(System.getProperty("skep.checkout"))
        .map(Path::of)
        .map(Checkout::new);
  }

  private static String packageName(String arch) {
    return "skep_" + Release.CURRENT.version().replace('-', '~') + "_" + arch + ".deb";
  }

  /** Packages are cached outside target/dist, because each build empties that directory. */
  private Path cachedPackage(String arch) {
    return root.resolve("target/packages").resolve(packageName(arch));
  }

  /** Returns an already built package, if it is newer than all sources. */
  Optional<PackageFile> findUpToDate(String arch) {
    return Stream.of(root.resolve("target/dist").resolve(packageName(arch)), cachedPackage(arch))
        .filter(Files::isRegularFile)
        .filter(this::isUpToDate)
        .findFirst()
        .map(PackageFile::of);
  }

  private boolean isUpToDate(Path built) {
    long time = built.toFile().lastModified();
    try {
      for (String source : SOURCES) {
        if (Directories.walk(root.resolve(source)).stream()
            .anyMatch(file -> file.toFile().lastModified() > time)) {
          return false;
        }
      }
      return true;
    } catch (IOException unreadable) {
      return false;
    }
  }

  PackageFile build(String arch) {
    ProcessBuilder build =
        new ProcessBuilder(root.resolve("skep").toString(), "package", "--arch", arch, "deb")
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    try {
      Process process = build.start();
      process.getOutputStream().close();
      if (process.onExit().join().exitValue() != 0) {
        throw new CommandFailed("the package could not be built, and no host was changed");
      }
      Files.createDirectories(Directories.parent(cachedPackage(arch)));
      Files.deleteIfExists(cachedPackage(arch));
      return PackageFile.of(
          Files.createLink(
              cachedPackage(arch), root.resolve("target/dist").resolve(packageName(arch))));
    } catch (IOException e) {
      throw new CommandFailed("cannot build the package: " + CommandFailed.reason(e));
    }
  }
}
