package io.skep.model.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.DeviceLabel.Mapping;
import io.skep.model.spec.fault.SpecFaults;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DeviceLabelTest {
  @Test
  void readsTheFormsOfDockerRun() {
    DeviceLabel read =
        DeviceLabel.parse("/dev/a, /dev/b:r,\n/dev/c:/x,/dev/d:/y:wr,a.com/gpu=0:1,/dev/a");
    assertThat(read.mappings())
        .containsExactly(
            new Mapping("/dev/a", "/dev/a", "rwm"),
            new Mapping("/dev/b", "/dev/b", "r"),
            new Mapping("/dev/c", "/x", "rwm"),
            new Mapping("/dev/d", "/y", "wr"));
    assertThat(read.cdiNames()).containsExactly("a.com/gpu=0:1");
    assertThat(DeviceLabel.parse(" ")).isEqualTo(DeviceLabel.NONE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/",
        "dev/a",
        "/dev/a:",
        "/dev/a:b",
        "/dev/a:/b:x",
        "/dev/a:/b:rr",
        "/a:/b:r:w",
        "/dev/a:/dev/ok",
        "/dev/tty{{.Task.Slot}}",
        "gpu=0",
        "/dev/a\nb"
      })
  void namesTheWrongEntry(String entry) {
    assertThat(DeviceLabel.validate("/dev/ok," + entry).orElseThrow().message())
        .startsWith("label io.skep.devices: " + SpecFaults.quoted(entry) + " (expected: ");
  }
}
