package io.skep.api.http;

import io.skep.api.http.message.SocketDuplex;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.stream.Stream;

/** Manages a unix socket's file: removes a stale one, and restricts access to root and a group. */
final class SocketFile {

  private static final String GROUP = "docker";

  private SocketFile() {}

  /**
   * Creates the parent directory, and removes a socket that no process listens on. Also removes the
   * empty directory that the engine creates in the socket's place if a container mounts the socket
   * while it is missing.
   */
  static void prepare(Path path) throws IOException {
    Path directory = path.toAbsolutePath().getParent();
    if (directory != null) {
      Files.createDirectories(directory);
    }
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    BasicFileAttributes found =
        Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (!found.isOther() && !(found.isDirectory() && isEmpty(path))) {
      throw new IOException("cannot listen on unix://" + path + ": the file is no socket");
    }
    if (isServed(path)) {
      throw new IOException("cannot listen on unix://" + path + ": another process serves it");
    }
    Files.delete(path);
  }

  private static boolean isEmpty(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.findAny().isEmpty();
    }
  }

  private static boolean isServed(Path path) {
    try (SocketDuplex probe = SocketDuplex.connect(UnixDomainSocketAddress.of(path))) {
      return probe != null;
    } catch (IOException dead) {
      return false;
    }
  }

  /** Sets mode 0660 and the group that Docker's own socket has, if that group exists. */
  static void restrict(Path path) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw----"));
    setGroupIfExists(path, GROUP);
  }

  static void setGroupIfExists(Path path, String name) throws IOException {
    try {
      GroupPrincipal group =
          path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName(name);
      Files.getFileAttributeView(path, PosixFileAttributeView.class).setGroup(group);
    } catch (UserPrincipalNotFoundException noSuchGroup) {
      return;
    } catch (java.nio.file.FileSystemException notPermitted) {
      throw new IOException("cannot give unix://" + path + " to group " + name, notPermitted);
    }
  }
}
