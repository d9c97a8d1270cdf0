package io.skep.agent.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Copies between ext4, XFS and Btrfs in each direction, on loop devices. */
@Tag("integration")
class FileSystemPairsTest {
  private static final List<String> TYPES = List.of("ext4", "xfs", "btrfs");

  /** Lists the extended attributes, except those that XFS and Btrfs make themselves. */
  private static final String ATTRIBUTES =
      """
      find . | LC_ALL=C sort |
        xargs getfattr -h -d -e hex -m '^(user\\.|trusted\\.[a-z]|system\\.posix|security\\.cap)'
      """;

  /** Makes holes of less than a block, and space that is reserved but was never written. */
  private static final String SPARSE_FILES =
      """
      truncate -s 5M sparse; echo x | dd of=sparse bs=1 seek=70001 conv=notrunc status=none
      echo x >tail; truncate -s 3000 tail; fallocate -l 2M reserved; echo x 1<>reserved
      head -c 300K /dev/urandom >punched; fallocate -p -o 1024 -l 9216 punched
      """;

  @TempDir static Path disks;

  /** The ext4 has blocks of 1 KiB, so that its holes are finer than those of the others. */
  @BeforeAll
  static void mount() {
    assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
    Listing.run(
        disks,
        """
        mkdir ext4 xfs btrfs; truncate -s 320M ext4.img xfs.img btrfs.img
        mkfs.ext4 -q -I 256 -b 1024 ext4.img; mkfs.xfs -q xfs.img; mkfs.btrfs -q btrfs.img
        mount ext4.img ext4; mount xfs.img xfs; mount -o compress btrfs.img btrfs
        """);
  }

  @AfterAll
  static void unmount() {
    TYPES.forEach(type -> Listing.run(disks, "! mountpoint -q " + type + " || umount " + type));
  }

  static Stream<Arguments> pairs() {
    return TYPES.stream().flatMap(from -> TYPES.stream().map(to -> Arguments.of(from, to)));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void aTreeArrivesWithItsAclsAndWithFilesOfTheLastPass(String from, String to) throws IOException {
    try (Copy copy = copy(from, to)) {
      copy.change(
          """
          echo one | tee plain ping >acl; setfacl -m u:33:rw acl; setcap cap_net_raw+ep ping
          setfacl -m u:33:rwx -m d:u:33:rwx .; mkdir -p d/e/f; chmod g+s d; echo one >d/inherited
          ln acl d/second; ln -s d link; mkfifo pipe; mknod null c 1 3; chown -h 70:4000000000 link
          setfattr -h -n trusted.a -v 1 link; setfattr -n user.empty d
          touch -d '1960-01-01 0:0:0.123456789Z' plain; touch -d '2037-01-01Z' d/e
          head -c 2M /dev/zero >zeros; cp --reflink=auto zeros clone
          if [ "$(stat -fc %T .)" = btrfs ]; then btrfs property set d compression zstd; fi
          """
              + SPARSE_FILES);
      copy.live();
      assertThat(Listing.run(copy.to, ATTRIBUTES)).isEqualTo(Listing.run(copy.from, ATTRIBUTES));
      copy.change(
          """
          for n in $(seq 40); do echo $n >last$n; done; mkdir late; echo two >late/file
          setfacl -b last1 acl; setfacl -m g:5:r last2 plain; setfacl -k d/e; mv zeros d/e/f
          """);
      copy.last();
      assertThat(Listing.run(copy.to, ATTRIBUTES))
          .isEqualTo(Listing.run(copy.from, ATTRIBUTES))
          .contains("posix_acl_access", "posix_acl_default", "security.capability", "trusted.a");
      assertThat(Trees.measure(copy.to).files()).isEqualTo(Trees.measure(copy.from).files());
      assertThat(Trees.freeSpace(copy.to).files()).isGreaterThan(1000);
      copy.assertEqual();
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void aRestartedReceiverFindsItsCopyEqualUntilTheOriginalChanges(String from, String to)
      throws IOException {
    try (Copy copy = copy(from, to)) {
      copy.change("setfacl -m d:u:33:rwx .\n" + SPARSE_FILES);
      copy.last();
      compareAfterRestart(copy);
      copy.change("cp -p punched ../times; fallocate -p -l 64K punched; touch -r ../times punched");
      assertThatThrownBy(() -> compareAfterRestart(copy))
          .hasMessage("/punched: it has changed since the last pass");
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void theIdsInAclsAreShifted(String from, String to) throws IOException {
    try (Copy copy = copy(from, to)) {
      copy.owners = new IdMapping(id -> id + 1000, id -> id + 2000);
      copy.change("mkdir d; setfacl -m u:7:r -m d:g:8:r d");
      copy.last();
      assertThat(Listing.run(copy.to, "getfacl -n d"))
          .contains("\nuser:1007:r--", "default:group:2008:r--")
          .doesNotContain(":7:", ":8:");
    }
  }

  private static void compareAfterRestart(Copy copy) throws IOException {
    copy.restartReceiver();
    Ends.run(copy.sending(true), link -> copy.receiver.compare(link.in(), link.out()));
  }

  private static Copy copy(String from, String to) throws IOException {
    return new Copy(
        Files.createTempDirectory(disks.resolve(from), "sender"),
        Files.createTempDirectory(disks.resolve(to), "receiver"));
  }
}
