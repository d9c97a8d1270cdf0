package io.skep.cli.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.cli.client.CommandFailed;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Skep's Debian package on this machine. Version and architecture come from the file name. */
record PackageFile(Path path, String version, String arch, String sha256) {
  private static final Pattern NAME =
      Pattern.compile("skep_(\\d[\\w.~+-]*)_(amd64|arm64)\\b.*\\.deb");
  private static final String AR_MAGIC = "!<arch>\n";

  /** Checks and hashes a file; throws {@link CommandFailed} if it is not such a package. */
  static PackageFile of(Path path) {
    Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
    if (!name.matches()) {
      throw new CommandFailed("--package: " + path + " (expected: a file skep_VERSION_ARCH.deb)");
    }
    try (DigestInputStream in =
        new DigestInputStream(Files.newInputStream(path), MessageDigest.getInstance("SHA-256"))) {
      if (!new String(in.readNBytes(AR_MAGIC.length()), UTF_8).equals(AR_MAGIC)) {
        throw new CommandFailed("--package: " + path + " is no Debian package");
      }
      in.transferTo(OutputStream.nullOutputStream());
      return new PackageFile(
          path,
          name.group(1),
          name.group(2),
          HexFormat.of().formatHex(in.getMessageDigest().digest()));
    } catch (NoSuchFileException e) {
      throw new CommandFailed("--package: " + path + " does not exist");
    } catch (IOException | NoSuchAlgorithmException e) {
      throw new CommandFailed("--package: cannot read " + path + ": " + e.getMessage());
    }
  }
}
