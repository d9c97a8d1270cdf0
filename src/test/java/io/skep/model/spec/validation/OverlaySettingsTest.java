package io.skep.model.spec.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.fault.SpecFault;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OverlaySettingsTest {
  @Test
  void defaultsAreSwarms() {
    assertThat(OverlaySettings.validate(0, null, 0)).isEmpty();
    assertThat(OverlaySettings.of(0, null, 0))
        .isEqualTo(new OverlaySettings(4789, List.of("10.0.0.0/8"), 24));
  }

  @ParameterizedTest
  @CsvSource({
    "1023, 10.0.0.0/8, 0, (1024-49151) : 1023",
    "0, 10.0.0.0/8, 30, out of range: 30",
    "0, 10.0.0.0, 24, invalid CIDR address: 10.0.0.0",
    "0, 010.0.0.0/8, 24, invalid CIDR address: 010.0.0.0/8",
    "0, 10.0.0.0/+8, 24, invalid CIDR address: 10.0.0.0/+8",
    "0, 10.0.0.0/25, 0, too small for pool: 24"
  })
  void aFaultNamesItsValue(long port, String pool, long size, String end) {
    assertThat(OverlaySettings.validate(port, List.of(pool), size).map(SpecFault::message))
        .hasValueSatisfying(words -> assertThat(words).endsWith(end));
  }
}
