package io.skep.ca;

import static org.assertj.core.api.Assertions.assertThat;

import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.junit.jupiter.api.Test;

final class CrossSignRequestTest {
  /** CFSSL takes the values literally, so an escaped comma would change the subject. */
  @Test
  void theSubjectIsSentWithoutEscapes() {
    X500Name name = new X500Name("CN=root,O=Acme\\, Inc.");

    assertThat(CrossSignRequest.attribute(name, BCStyle.O)).isEqualTo("Acme, Inc.");
    assertThat(CrossSignRequest.attribute(name, BCStyle.OU)).isEmpty();
  }
}
