package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VolumeReaderTest {
  private static final String MOUNTS =
      """
      /dev/sda / ext4 rw 0 0
      tmpfs /home tmpfs ro 0 0
      systemd-1 /mnt/nas autofs rw 0 0
      nas:/all /mnt/nas nfs4 rw 0 0
      /dev/sdb /mnt/nas/own xfs rw 0 0
      """;

  @ParameterizedTest
  @CsvSource({
    "local, '', '', '', false",
    "rclone:latest, '', '', '', true",
    "local, nfs, addr=nas, :/all, true",
    "local, ext4, '', /dev/sdc, false",
    "local, none, bind, /mnt/nas, true",
    "local, none, bind, /mnt/nas/db, true",
    "local, none, bind, /mnt/nas2, false",
    "local, none, bind, /mnt/nas/own/db, false",
    "local, none, bind, /home/db, false"
  })
  void driverOptionsAndMountsTellWhereTheDataAre(
      String driver, String type, String options, String device, boolean remote) {
    ObjectNode volume = EngineApi.JSON.createObjectNode().put("Driver", driver);
    volume.putObject("Options").put("type", type).put("o", options).put("device", device);
    assertThat(VolumeReader.isRemote(volume, () -> MOUNTS)).isEqualTo(remote);
  }
}
