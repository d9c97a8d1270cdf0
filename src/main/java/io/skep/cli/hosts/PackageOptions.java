package io.skep.cli.hosts;

import io.skep.cli.client.CommandFailed;
import io.skep.membership.hosts.HostFacts;
import io.skep.model.Release;
import io.skep.model.display.PlainText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options for the source of Skep's Debian package, and the code that gets it to hosts. By
 * default, a CLI that runs from a source checkout builds the package there. {@link HostFacts} are
 * gathered over SSH. Package scripts call the shell functions in {@code packages.sh}.
 */
public final class PackageOptions {
  private static final String REMOTE_PATH = "/var/lib/skep-setup/skep.deb";
  private static final int MAX_KEY_BYTES = 1 << 20;

  @Option(
      names = "--package",
      paramLabel = "FILE",
      description =
          "Skep's Debian package; one for each architecture (default: built from this checkout,"
              + " else that of the hosts' apt sources)")
  private List<Path> paths = new ArrayList<>();

  @Option(
      names = "--apt-source",
      paramLabel = "URL",
      description = "add this apt repository to the hosts, and take the package from it")
  private String source = "";

  @Option(
      names = "--apt-key",
      paramLabel = "FILE",
      description = "the public key of that repository (default for https: URL/skep.gpg)")
  private @Nullable Path keyFile;

  private final Map<String, PackageFile> files = new ConcurrentHashMap<>();
  private final Optional<Checkout> checkout = Checkout.fromLauncher();
  private byte[] key = {};

  /**
   * A package that a host can install without further downloads. {@code argument} is the name or
   * file to pass to apt; {@code sha256} is empty for a package from a repository.
   */
  record StagedPackage(String argument, String version, String sha256) {
    boolean isInstalledOn(HostFacts host) {
      return host.get("skep").equals(version)
          && (sha256.isEmpty() || host.get("package-sum").equals(sha256));
    }

    String installCommand() {
      return "install_skep " + argument + " " + RemoteHost.shellQuoted(sha256);
    }

    /** Returns the package's release. An unknown version is treated as a later release. */
    Release release() {
      return Release.named(version.replace('~', '-'))
          .orElseGet(() -> new Release(version, Integer.MAX_VALUE));
    }
  }

  public boolean hasAnyOption() {
    return !paths.isEmpty() || !source.isEmpty() || keyFile != null;
  }

  /** Validates the options and reads the files that they name, without contacting a host. */
  void load() {
    if (!paths.isEmpty() && !source.isEmpty()) {
      throw new CommandFailed("--package with --apt-source (expected: one of them)");
    }
    if (keyFile != null && source.isEmpty()) {
      throw new CommandFailed("--apt-key: " + keyFile + " (expected: only with --apt-source)");
    }
    for (Path path : paths) {
      PackageFile file = PackageFile.of(path);
      if (files.put(file.arch(), file) != null) {
        throw new CommandFailed("--package: two files for " + file.arch() + " (expected: one)");
      }
    }
    if (!source.isEmpty()) {
      key = readKey();
    }
  }

  private byte[] readKey() {
    if (!source.matches("https?://[\\w.:\\[\\]-]+(/[\\w.~%+/-]*)?")) {
      throw new CommandFailed(
          "--apt-source: "
              + PlainText.quoted(source)
              + " (expected: a URL such as https://apt.example.com)");
    }
    Path file = keyFile;
    if (file == null && !source.startsWith("https:")) {
      throw new CommandFailed(
          "--apt-source: " + source + " (expected: https, or the repository's key by --apt-key)");
    }
    try (InputStream in =
        file == null ? InputStream.nullInputStream() : Files.newInputStream(file)) {
      byte[] content = in.readNBytes(MAX_KEY_BYTES);
      if (file != null && content.length == 0) {
        throw new CommandFailed("--apt-key: " + file + " is empty");
      }
      return content;
    } catch (IOException e) {
      throw new CommandFailed("--apt-key: cannot read " + file + ": " + CommandFailed.reason(e));
    }
  }

  private boolean buildsFromCheckout() {
    return !hasAnyOption() && checkout.isPresent();
  }

  private Optional<PackageFile> packageFor(HostFacts host) {
    String arch = host.get("arch");
    if (buildsFromCheckout() && !files.containsKey(arch)) {
      checkout.orElseThrow().findUpToDate(arch).ifPresent(file -> files.put(arch, file));
    }
    return Optional.ofNullable(files.get(arch));
  }

  Optional<String> whyUnavailable(HostFacts host) {
    if (!paths.isEmpty()) {
      return Optional.of(
              host.userAndHost() + ": no --package is for its architecture, " + host.get("arch"))
          .filter(_ -> packageFor(host).isEmpty());
    }
    return Optional.of(
            host.userAndHost() + ": apt knows no package skep; give --package or --apt-source")
        .filter(_ -> !buildsFromCheckout() && source.isEmpty() && !host.hasFact("apt-candidate"));
  }

  String describePackage(HostFacts host) {
    return packageFor(host)
        .map(file -> "Skep " + file.version())
        .orElse(
            buildsFromCheckout()
                ? "Skep " + Release.CURRENT.version() + " from this checkout"
                : "the newest Skep from " + (source.isEmpty() ? "apt" : source));
  }

  /** Whether the host is known to have this package; always false for one from apt. */
  boolean isInstalledOn(HostFacts host) {
    return packageFor(host).filter(file -> staged(file).isInstalledOn(host)).isPresent();
  }

  private static StagedPackage staged(PackageFile file) {
    return new StagedPackage(REMOTE_PATH, file.version(), file.sha256());
  }

  void buildMissingPackages(List<HostFacts> hosts, Consumer<String> progress) {
    for (HostFacts host : hosts) {
      if (buildsFromCheckout() && packageFor(host).isEmpty()) {
        progress.accept(
            "Building the package for " + host.get("arch") + ", which takes a few minutes");
        files.put(host.get("arch"), checkout.orElseThrow().build(host.get("arch")));
      }
    }
  }

  /** Downloads the package and its dependencies to a host, without installing anything. */
  StagedPackage stage(RemoteHost host, HostFacts facts) {
    PackageFile file = packageFor(facts).orElse(null);
    if (file == null) {
      if (!source.isEmpty()) {
        host.runPackageScript(
            "add_source " + RemoteHost.shellQuoted(source), new ByteArrayInputStream(key));
      }
      return new StagedPackage(
          "skep", host.runPackageScript("prepare skep").replaceFirst("^skep ", "").strip(), "");
    }
    if (host.runPackageScript("! has_file " + file.sha256() + " || echo yes").isBlank()) {
      try (InputStream content = Files.newInputStream(file.path())) {
        host.runPackageScript("receive_file " + file.sha256(), content);
      } catch (IOException e) {
        throw new CommandFailed("cannot read " + file.path() + ": " + CommandFailed.reason(e));
      }
    }
    String found;
    try {
      found = host.runPackageScript("prepare " + REMOTE_PATH).strip();
    } catch (CommandFailed failure) {
      throw String.valueOf(failure.getMessage()).contains("libc6 (>=")
          ? host.failure(
              "the package needs a newer C library than %s has; build it with a JDK such as Temurin in JAVA_HOME"
                  .formatted(facts.get("system")))
          : failure;
    }
    if (!found.equals("skep " + file.version())) {
      throw new CommandFailed(
          "--package: %s has %s (expected: skep %s)".formatted(file.path(), found, file.version()));
    }
    return staged(file);
  }
}
