package io.skep.model.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.validation.SkepLabels;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The labels that limit the addresses of published ports. */
final class PublishLabelsTest {
  private static final String ADDRESS = PublishLabels.ADDRESS;
  private static final PortConfig WEB = new PortConfig(null, "tcp", 80, 8080, "ingress");
  private static final PortConfig ON_HOST = new PortConfig(null, "udp", 53, 53, "host");

  private static ServiceSpec spec(String key, String value) {
    EndpointSpec endpoint = new EndpointSpec("vip", List.of(WEB, ON_HOST));
    return new ServiceSpec("web", Map.of(key, value), null, null, null, null, null, endpoint);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          127.0.0.1                        | 127.0.0.1
          192.168.1.5/24 , 2001:DB8:0::1   | 192.168.1.0/24, 2001:db8::1
          10.1.2.3,10.0.0.0/8,10.0.0.0/8   | 10.0.0.0/8
          0.0.0.0                          | 0.0.0.0/0
          ::                               | ::/0
          """)
  void aValueIsAListOfAddressesAndSubnets(String value, String scope) {
    ServiceSpec spec = spec(ADDRESS, value);
    assertThat(PublishLabels.check(spec)).isEmpty();
    assertThat(PublishLabels.of(spec.labels()).scope(WEB)).hasToString(scope);
  }

  /** A node that meets such a label all the same closes the port. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''         | ''              | addresses or subnets
          ''         | eth0            | addresses or subnets
          ''         | 10.1            | addresses or subnets
          ''         | 010.0.0.1       | addresses or subnets
          ''         | 10.0.0.256      | addresses or subnets
          ''         | 10.0.0.0/33     | addresses or subnets
          ''         | 127.0.0.1,      | addresses or subnets
          ''         | ::ffff:a00:1    | addresses or subnets
          .8080      | 127.0.0.1:8080  | addresses or subnets
          .http      | 127.0.0.1       | a published port or range
          .9000-8000 | 127.0.0.1       | a published port or range
          .70000     | 127.0.0.1       | a published port or range
          """)
  void whatCannotBeUnderstoodIsRefusedAndOpensNothing(String ports, String value, String words) {
    ServiceSpec spec = spec(ADDRESS + ports, value);
    assertThat(PublishLabels.check(spec).map(SpecFault::message).orElseThrow())
        .contains(ADDRESS + ports + "=" + value, words);
    assertThat(PublishLabels.of(spec.labels()).scope(WEB)).isEqualTo(PublishScope.NONE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          .80       | 127.0.0.1 | not the target
          .8080/udp | 127.0.0.1 | a port that the service publishes
          ''        | fe80::1   | no link-local
          ''        | ::1       | only ports in host mode
          """)
  void whatWouldNotWorkIsRefused(String ports, String value, String words) {
    assertThat(PublishLabels.check(spec(ADDRESS + ports, value)).map(SpecFault::message))
        .hasValueSatisfying(message -> assertThat(message).contains(words));
  }

  @Test
  void aLabelForOnePortIsKnown() {
    ServiceSpec spec = spec(ADDRESS + ".53/udp", "::1");
    assertThat(PublishLabels.check(spec)).isEmpty();
    assertThat(SkepLabels.warnings(spec)).isEmpty();
  }

  @Test
  void theNarrowestLabelCounts() {
    PublishLabels labels =
        PublishLabels.of(
            Map.of(
                ADDRESS,
                "10.0.0.1",
                ADDRESS + ".1-9000",
                "10.0.0.2",
                ADDRESS + ".53",
                "10.0.0.3",
                ADDRESS + ".53/udp",
                "0.0.0.0,::"));
    assertThat(labels.scope(new PortConfig(null, "tcp", 80, 0, "host"))).hasToString("10.0.0.1");
    assertThat(labels.scope(WEB)).hasToString("10.0.0.2");
    assertThat(labels.scope(new PortConfig(null, null, 53, 53, null))).hasToString("10.0.0.3");
    assertThat(labels.scope(ON_HOST)).isEqualTo(PublishScope.ANY);
  }

  @Test
  void onlyPortsInHostModeNeedNewTasks() {
    List<PortConfig> ports = List.of(WEB, ON_HOST);
    PublishLabels ofMesh = PublishLabels.of(Map.of(ADDRESS + ".8080", "127.0.0.1"));
    assertThat(ofMesh.hasSameBindings(PublishLabels.NONE, ports)).isTrue();
    PublishLabels ofAll = PublishLabels.of(Map.of(ADDRESS, "127.0.0.1"));
    assertThat(ofAll.hasSameBindings(PublishLabels.NONE, ports)).isFalse();
  }
}
