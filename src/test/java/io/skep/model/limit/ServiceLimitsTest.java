package io.skep.model.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.simulation.Specs;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a single service may ask for, and how the settings are read. */
final class ServiceLimitsTest {
  private static final Limits SMALL_HEAP = read("");

  private static Limits read(String text) {
    return Limits.of(ConfigFactory.parseString(text), 512 << 20);
  }

  private static Optional<String> refusal(ServiceSpec before, ServiceSpec spec) {
    return ServiceLimits.check(SMALL_HEAP, before, spec).map(Exceeded::message);
  }

  private static Optional<Limit> limit(ServiceSpec spec) {
    return ServiceLimits.check(SMALL_HEAP, null, spec).map(Exceeded::limit);
  }

  private static ServiceSpec web(long replicas) {
    return Specs.replicated("web", replicas).build();
  }

  private static ServiceSpec publishing(int ports) {
    return Specs.replicated("web", 2)
        .endpoint(
            new EndpointSpec(
                "vip",
                LongStream.range(10_000, 10_000 + ports)
                    .mapToObj(port -> new PortConfig(null, "udp", port, port, "ingress"))
                    .toList()))
        .build();
  }

  @Test
  void aRefusalNamesTheValueTheLimitAndTheSetting() {
    assertThat(refusal(null, web(100_000_000)))
        .contains(
            "replicas: 100000000 (expected: at most 100000; see the setting skep.limits.replicas)");
  }

  @Test
  void whatPeopleBringFitsIntoASmallHeap() {
    assertThat(limit(web(32_768))).isEmpty();
    assertThat(limit(Specs.job("batch", Long.MAX_VALUE, 10_000).build())).isEmpty();
    assertThat(limit(publishing(10_001))).isEmpty();
    assertThat(limit(web(3).withLabel("x", "y".repeat(1_500_000)))).isEmpty();
  }

  @Test
  void eachFigureHasItsLimit() {
    assertThat(limit(web(Long.MAX_VALUE))).contains(Limit.REPLICAS);
    assertThat(limit(web(32_769))).contains(Limit.TASKS);
    assertThat(limit(Specs.job("batch", 1, 100_001).build())).contains(Limit.COMPLETIONS);
    assertThat(
            limit(
                web(1)
                    .withMode(
                        new ServiceMode(null, null, new ReplicatedJob(100_001L, null), null))))
        .contains(Limit.COMPLETIONS);
    assertThat(limit(web(1).withLabel("io.skep.autoscale.max", "100001"))).contains(Limit.REPLICAS);
    assertThat(limit(publishing(16_385))).contains(Limit.PORTS);
    assertThat(limit(web(0).withLabel("x", "y".repeat(2 << 20)))).contains(Limit.SPEC_BYTES);
    assertThat(limit(web(1_000).withLabel("x", "y".repeat(1 << 20)))).contains(Limit.SWARM_MEMORY);
  }

  @Test
  void whatIsAboveALimitMayStayOrShrinkButNotGrow() {
    assertThat(refusal(web(100_000_000), web(100_000_000))).isEmpty();
    assertThat(refusal(web(100_000_000), web(50_000_000))).isEmpty();
    assertThat(refusal(web(100_000_000), web(100_000_001))).isPresent();
  }

  @ParameterizedTest
  @EnumSource(Limit.class)
  void eachSettingIsReadAndChecked(Limit limit) {
    String unit =
        limit.unit == Limit.Unit.SECONDS ? "s" : limit.unit == Limit.Unit.BYTES ? "B" : "";
    assertThat(read(limit.setting() + " = 7" + unit).max(limit)).isEqualTo(7);
    assertThatThrownBy(() -> read(limit.setting() + " = -1" + unit))
        .hasMessageContaining(limit.setting());
  }
}
