package io.skep.diagnosis.https;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only a trusted certificate for the domain that is not about to expire is called valid. */
final class ServedCertificateTest {
  private static final Instant ISSUED = Instant.parse("2027-01-01T00:00:00Z");

  @ParameterizedTest
  @CsvSource({
    "shop.example.com, true, 10, VALID",
    "*.example.com, true, 10, VALID",
    "shop.example.com, true, 74, VALID",
    "shop.example.com, true, 76, EXPIRING",
    "shop.example.com, false, 91, EXPIRED",
    "shop.example.com, false, 10, UNTRUSTED",
    "example.com, true, 10, MISSING",
    "*.com, true, 10, MISSING"
  })
  void itsStateFollowsFromNameTrustAndAge(
      String name, boolean isTrusted, int days, ServedCertificate.State state) {
    ServedCertificate served =
        ServedCertificate.of(
            "shop.example.com",
            List.of(name),
            "100% Trust",
            ISSUED,
            ISSUED.plus(Duration.ofDays(90)),
            isTrusted,
            ISSUED.plus(Duration.ofDays(days)));

    assertThat(served.state()).isEqualTo(state);
    assertThat(served.summary())
        .contains(state == ServedCertificate.State.MISSING ? "no certificate" : "2027-04-01");
  }

  @Test
  void aPortWithoutTlsIsUnreachable() throws IOException {
    InetSocketAddress closed;
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      closed = new InetSocketAddress(port.getInetAddress(), port.getLocalPort());
    }
    assertThat(CertificateProbe.fetch(closed, "shop.example.com", ISSUED).state())
        .isEqualTo(ServedCertificate.State.UNREACHABLE);
  }
}
