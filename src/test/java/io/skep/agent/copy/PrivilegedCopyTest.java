package io.skep.agent.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What only root can make, and file systems that cannot take everything. */
@Tag("integration")
class PrivilegedCopyTest {
  private static final String ATTRIBUTES =
      "find . | LC_ALL=C sort | xargs getfattr -h -d -m - -e hex";

  @TempDir Path folder;
  private Path disk;

  @BeforeEach
  void needsRoot() throws IOException {
    disk = Files.createDirectory(folder.resolve("disk"));
    assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
  }

  @AfterEach
  void unmount() {
    Listing.run(folder, "! mountpoint -q disk || umount disk");
  }

  @Test
  void ownersDevicesAclsAndCapabilitiesArriveAndFollowChanges() throws IOException {
    try (Copy copy = new Copy(folder)) {
      copy.change(
          """
          mkdir d; echo one | tee d/old ping suid >acl; ln -s d link; mkfifo pipe
          mknod null c 1 3; mknod none b 4000 70000
          chown -h 4000000000:70 . link ping suid null; chmod 6751 suid; chmod 0 acl
          setcap cap_net_raw+ep ping; setfacl -m u:999:rw,g:5:r acl pipe; setfacl -d -m u:7:rx d
          setfattr -h -n trusted.a -v 1 link null; setfattr -n user.empty d/old .
          """);
      copy.live();
      assertThat(Listing.run(copy.to, ATTRIBUTES)).isEqualTo(Listing.run(copy.from, ATTRIBUTES));
      copy.change(
          """
          echo two >new; mv new d/uninherited; setfacl -b acl; setfattr -x user.empty d/old
          echo two | tee -a ping >>suid; setcap cap_net_raw+ep ping
          rm null; mknod null c 1 5; chown -h 1:1 link
          """);
      copy.last();
      assertThat(Listing.run(copy.to, ATTRIBUTES))
          .isEqualTo(Listing.run(copy.from, ATTRIBUTES))
          .contains("security.capability", "posix_acl_default", "trusted.a");
      copy.assertEqual();
    }
  }

  @Test
  void idsAreShiftedInOwnersAclsAndCapabilities() throws IOException {
    try (Copy copy = new Copy(folder)) {
      copy.owners = new IdMapping(id -> id < 1000 ? -1 : id - 1000, id -> id + 5);
      copy.change(
          ": >f; chown 1001:1 . f; setfacl -m u:1007:r,g:2:r f; setcap -n 1000 cap_kill+p f");
      copy.last();
      assertThat(Listing.run(copy.to, "stat -c %u:%g f; getfacl -n f; getcap -n f"))
          .contains("1:6\n", "user:7:r--", "group:7:r--", "f cap_kill=p\n");
      copy.change("chown 3 f");
      assertThatThrownBy(copy::live).hasMessageStartingWith("/f: the user 3 has no counterpart");
    }
  }

  @Test
  void whatTheReceiverCannotStoreIsAnErrorOfTheFirstPass() throws IOException {
    Listing.run(folder, "truncate -s 32M image; mkfs.ext4 -qI 128 image; mount image disk");
    try (Copy copy = new Copy(folder, disk)) {
      copy.change("mkdir d; touch -d '2020-01-01 0:0:0.5Z' d/f");
      assertThatThrownBy(copy::live)
          .hasMessage(
              "/d/f: this file system cannot store its time 2020-01-01T00:00:00.500Z"
                  + " (found: 2020-01-01T00:00:00Z)");
    }
  }

  @Test
  void theReceiversDiskKeepsAReserve() throws IOException {
    Listing.run(folder, "mount -t tmpfs -o size=16m tmpfs disk");
    try (Copy copy = new Copy(folder, disk)) {
      assertThat(Trees.freeSpace(disk).bytes()).isEqualTo(12 << 20);
      copy.change("head -c 15M /dev/urandom >f");
      assertThatThrownBy(copy::live)
          .hasMessageContaining("/f: the disk of the volumes has no room");
      assertThat(Files.getFileStore(disk).getUsableSpace()).isGreaterThan(2 << 20);
    }
  }

  @Test
  void aMountInTheTreeIsNeitherCopiedNorCleared() throws IOException {
    Listing.run(folder, "mount -t tmpfs tmpfs disk; : >disk/f");
    assertThatThrownBy(() -> Trees.measure(folder)).hasMessageStartingWith("/disk: it is a mount");
    assertThatThrownBy(() -> Trees.delete(folder)).hasMessageStartingWith("/disk: it is a mount");
    assertThat(disk.resolve("f")).exists();
  }
}
